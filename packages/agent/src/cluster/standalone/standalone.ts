import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { formatProblems, type Logger, manifestHash, ShoalError } from '@shoal/common';
import type { Converger } from '../../converge/converger.js';
import { OpenProblem } from '../../host/open-problem.js';
import { fileEvent } from '../../observe/tail/file-watch.js';
import { compileLocal, type LocalSources } from './compile-local.js';
import type { LocalFirewall } from './local-firewall.js';
import { type LocalSecretsSources, readLocalSecrets } from './local-secrets.js';

/** What standalone mode needs. */
export interface StandaloneOptions
  extends Omit<LocalSources, 'revision' | 'secrets' | 'running' | 'checked'> {
  /** Absent: the agent may not change the host's firewall. */
  readonly firewall?: LocalFirewall | undefined;
  /** Sources of the secrets. Default: there are none. */
  readonly secrets?: LocalSecretsSources;
  readonly converger: Pick<Converger, 'offer' | 'report' | 'held'>;
  readonly logger: Logger;
  /** Longest time until a changed file is noticed, milliseconds. Default 2000. */
  readonly pollMs?: number;
  /** How long the file must be unchanged before it is read, milliseconds. Default 200. */
  readonly settleMs?: number;
}

/**
 * Applies the local spec now and after every change. If the file is invalid, that is logged and services keep
 * running unchanged.
 */
export class Standalone {
  /** Why the local spec can't be used. */
  readonly problem: OpenProblem = new OpenProblem();
  readonly problems: readonly OpenProblem[] = [this.problem];
  readonly mode = 'standalone';
  /** Only a node in a cluster has one. */
  readonly connection = undefined;
  readonly privateAddress = undefined;
  readonly firewall: LocalFirewall | undefined;
  readonly #options: StandaloneOptions;
  readonly #abort = new AbortController();
  #revision = 0;
  #running: Promise<void> | undefined;

  constructor(options: StandaloneOptions) {
    this.#options = options;
    this.firewall = options.firewall;
  }

  start(): void {
    const { runningRevision, failedRevision } = this.#options.converger.report();
    this.#revision = Math.max(Number(runningRevision ?? 0), Number(failedRevision ?? 0));
    this.#running ??= this.#run();
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#abort;
    let seen = await this.#mark();
    await this.#converge(false);
    while (!signal.aborted) {
      // Watch the directory, because editors replace the file.
      await fileEvent(dirname(this.#options.file), this.#options.pollMs ?? 2000, signal);
      let mark = await this.#mark();
      while (mark !== seen && !signal.aborted) {
        seen = mark;
        await fileEvent(undefined, this.#options.settleMs ?? 200, signal);
        mark = await this.#mark();
        if (mark === seen && !signal.aborted) await this.#converge(true);
      }
    }
  }

  /** Changes whenever one of the files does. */
  async #mark(): Promise<string> {
    const { file, secrets } = this.#options;
    const files = secrets === undefined ? [file] : [file, secrets.file];
    const marks = files.map(async (path) => {
      const found = await stat(path).catch(() => undefined);
      return found === undefined ? 'missing' : `${found.ino} ${found.size} ${found.mtimeMs}`;
    });
    return (await Promise.all(marks)).join(', ');
  }

  async #secrets(): Promise<{ readonly secrets: NonNullable<LocalSources['secrets']> } | undefined> {
    const { secrets } = this.#options;
    if (secrets === undefined) return undefined;
    return { secrets: { file: secrets.file, values: await readLocalSecrets(secrets) } };
  }

  async #converge(changed: boolean): Promise<void> {
    const { converger, logger, file } = this.#options;
    try {
      const secrets = await this.#secrets();
      const revision = this.#revision + 1;
      const { blueprints, node, unable = [] } = this.#options;
      const { runningHash = '' } = converger.report();
      const running = converger.held(runningHash);
      const checked = this.firewall?.follow.bind(this.firewall);
      const manifest = await compileLocal({
        file,
        blueprints,
        node,
        unable,
        ...secrets,
        revision,
        running,
        checked,
      });
      this.problem.clear();
      const hash = manifestHash(manifest);
      if (hash === runningHash) return;
      this.#revision += 1;
      logger.info({ file, revision: this.#revision }, 'applying the local spec');
      // Changing the file is also a request to retry what failed before.
      converger.offer(manifest, hash, {
        attempt: changed ? this.#revision : 0,
        ...(secrets === undefined ? {} : { secrets: secrets.secrets.values }),
      });
    } catch (thrown) {
      const error = ShoalError.from(thrown);
      this.problem.set('the local spec cannot be used; services keep running unchanged', error);
      logger.error(
        { code: error.code, problems: formatProblems(error), hint: error.hint },
        'the local spec cannot be used; services keep running unchanged',
      );
    }
  }
}
