import { rm } from 'node:fs/promises';
import { type Logger, messageOf } from '@shoal/common';
import type { HostAccess } from '../context/host-access.js';
import { aborted, type StepContext } from '../context/step-handler.js';
import type { Encryption } from '../model/encryption.js';
import type { RenderedService } from '../model/rendered.js';
import { checkContext } from '../steps/check-context.js';
import { checkStep } from '../steps/run-step.js';
import { fetchStep, isFetched } from './fetch-step.js';

export interface FetchAheadOptions {
  readonly host: HostAccess;
  readonly secrets: Encryption;
  readonly logger: Logger;
  /** Runs a job between revisions. */
  readonly enqueue: (job: () => Promise<undefined>) => void;
  /** The revision of the last offer; 0: none. */
  readonly offered: () => number;
}

/** The fetching for one revision. */
interface Fetch {
  readonly revision: number;
  readonly end: AbortController;
  /** Those for which it has begun to fetch something. */
  readonly services: ReadonlySet<string>;
  /** Never rejects. */
  readonly done: Promise<void>;
}

/** How long to wait for the node's turn, in milliseconds. A rollout that fails doesn't tell the nodes that it left out. */
export const aheadKeptMs: number = 60 * 60_000;

/**
 * Fetches downloads and images before the node's turn, beside the loop, so that members are still followed. A failure
 * is only logged: the attempt fetches again, and reports it.
 */
export class FetchAhead {
  readonly #options: FetchAheadOptions;
  #fetch: Fetch | undefined;
  /** Receives the progress lines while an attempt waits. */
  #output: ((line: string) => void) | undefined;

  constructor(options: FetchAheadOptions) {
    this.#options = options;
  }

  /** Replaces the fetching for another revision. It starts between attempts, so podman never pulls for both. */
  start(revision: number, services: readonly RenderedService[]): void {
    const { host, enqueue, offered } = this.#options;
    enqueue(async () => {
      if (offered() >= revision || this.#fetch?.revision === revision) return;
      await this.drop();
      const end = new AbortController();
      const begun = new Set<string>();
      this.#fetch = { revision, end, services: begun, done: this.#fetchAll(services, begun, end.signal) };
      const expire = async (): Promise<undefined> => {
        if (!end.signal.aborted) await this.drop();
      };
      void host.clock.sleep(aheadKeptMs, end.signal).then(() => end.signal.aborted || enqueue(expire));
    });
  }

  /**
   * Call it before an attempt fetches. It waits for the fetching for the attempt's revision. It ends any other. With
   * `service`, it keeps one that isn't about this service, since that may be for a rollout beside this one.
   */
  async finish(
    revision: number,
    { signal, superseded, output }: StepContext,
    service?: string,
  ): Promise<void> {
    const fetch = this.#fetch;
    if (fetch?.revision !== revision)
      return service === undefined || fetch?.services.has(service) ? await this.drop() : undefined;
    const ended = AbortSignal.any([signal, ...(superseded ? [superseded] : [])]);
    this.#output = output;
    await Promise.race([fetch.done, aborted(ended)]);
    this.#output = undefined;
    if (ended.aborted) await this.drop();
    ended.throwIfAborted();
  }

  /** Ends the fetching and deletes its downloads. `ImageCleanup` removes its images. */
  async drop(): Promise<void> {
    const fetch = this.#fetch;
    if (fetch === undefined) return;
    this.#fetch = undefined;
    fetch.end.abort();
    await fetch.done;
    await rm(this.#options.host.paths.ahead, { recursive: true, force: true });
  }

  async #fetchAll(
    services: readonly RenderedService[],
    begun: Set<string>,
    signal: AbortSignal,
  ): Promise<void> {
    const { host, secrets, logger } = this.#options;
    const output = (line: string): void => this.#output?.(line);
    try {
      for (const service of services) {
        const context = { ...checkContext(service, host, signal), output };
        for (const step of service.steps.filter(isFetched)) {
          if ((await checkStep(step, context)).holds) continue;
          begun.add(service.name);
          await fetchStep(step, context, host);
          logger.info({ service: service.name, step: step.id }, 'fetched ahead');
        }
      }
    } catch (thrown) {
      if (signal.aborted) return;
      logger.info({ problem: secrets.redactor.text(messageOf(thrown)) }, 'fetching ahead failed');
    }
  }
}
