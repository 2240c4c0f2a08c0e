import { mkdir, mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { plainText, type RevisionCommit, ShoalError } from '@shoal/common';
import type { Access } from './access.js';
import { fetchFailure, tooLarge } from './fetch-failure.js';
import { missingProgram, type ProcessResult, type Run, runProgram } from './run-program.js';
import type { Signers } from './signers.js';
import type { Settings } from './source.js';

/** What a fetch may take. */
export interface FetchLimits {
  /** On disk, with the history. */
  readonly bytes: number;
  readonly timeoutMs: number;
}

type Branch = Pick<Settings, 'url' | 'branch'>;

/** Larger files aren't fetched, if the server can filter. */
export const largestBlob: number = 2 * 2 ** 20;

const defaultLimits: FetchLimits = { bytes: 200 * 2 ** 20, timeoutMs: 120_000 };
/** Each fetch of new commits adds a pack. After this many, fetching everything again joins them. */
const mostPacks = 200;
const followed = 'refs/heads/followed';
const mergeAdvice =
  "A merge on the Git server's website doesn't carry your signature. Review it, then push a signed commit: git commit -S --allow-empty";

const fixedConfig = {
  'core.hooksPath': '/dev/null',
  'core.bigFileThreshold': '4m',
  'fetch.unpackLimit': '1',
  'gc.auto': '0',
  'maintenance.auto': 'false',
  'pack.threads': '1',
  'gpg.x509.program': 'false',
};

/**
 * A bare copy of one branch, which can be deleted at any time. Nothing is checked out, and git reads no configuration
 * of the host, so nothing in a repository can run. Calls must not overlap.
 */
export class Repository {
  readonly #home: string;
  readonly #limits: FetchLimits;
  #copy: { readonly path: string; readonly url: string; tip: string; packs: number } | undefined;
  /** The tip that was too large; empty if it is unknown. */
  #oversized: string | undefined;

  /** `home`: a directory for it alone. */
  constructor(home: string, limits: FetchLimits = defaultLimits) {
    this.#home = home;
    this.#limits = limits;
  }

  /** Deletes the copy, and what an earlier process has left. */
  async clear(): Promise<void> {
    this.#copy = undefined;
    await rm(this.#home, { recursive: true, force: true, maxRetries: 3 });
  }

  /**
   * Fetches the branch, and returns the id of its newest commit.
   * @throws ShoalError like `fetchFailure` and `runProgram`
   */
  async update(branch: Branch, access: Access, signal: AbortSignal): Promise<string> {
    if (this.#copy?.url !== branch.url || this.#copy.packs >= mostPacks)
      await this.#create(branch.url, signal);
    const ref = `refs/heads/${branch.branch}`;
    // Otherwise each poll would download up to the limit again.
    const tip =
      this.#oversized === undefined
        ? ''
        : await this.#ask(['ls-remote', 'origin', ref], branch, access, signal);
    if (tip !== '' && tip === this.#oversized) throw tooLarge(this.#limits.bytes);
    this.#oversized = undefined;
    const options = ['--quiet', '--no-tags', '--no-recurse-submodules', '--no-write-fetch-head'];
    try {
      await this.#ask(['fetch', ...options, 'origin', `+${ref}:${followed}`], branch, access, signal);
    } catch (thrown) {
      if (ShoalError.from(thrown).reason === 'git-repository-too-large') this.#oversized = tip;
      throw thrown;
    }
    const id = (await this.read(['rev-parse', '--verify', followed], signal)).toString().trim();
    if (this.#copy && this.#copy.tip !== id)
      this.#copy = { ...this.#copy, tip: id, packs: this.#copy.packs + 1 };
    return id;
  }

  /** Author and subject are plain text of at most 200 characters. */
  async commit(id: string, signal: AbortSignal): Promise<RevisionCommit> {
    const format = '--format=%<(200,trunc)%an%x00%<(200,trunc)%s';
    const [author = '', subject = ''] = (await this.read(['log', '-1', format, id], signal))
      .toString()
      .split('\0');
    return { id, author: plainText(author), subject: plainText(subject) };
  }

  /** False also if the copy lacks `earlier`. */
  async isAncestor(earlier: string, id: string, signal: AbortSignal): Promise<boolean> {
    return (await this.#git(['merge-base', '--is-ancestor', earlier, id], { signal })).isOk;
  }

  /** Why the commit's signature doesn't count; undefined if it does. */
  async signatureFault(id: string, signers: Signers, signal: AbortSignal): Promise<string | undefined> {
    const [header = ''] = (await this.read(['cat-file', 'commit', id], signal)).toString().split('\n\n', 1);
    if (!/^gpgsig /m.test(header)) return `It isn't signed. ${mergeAdvice}`;
    const files = {
      allowed: signers.ssh,
      'keys.asc': signers.openPgp,
      'gpg.conf': 'batch\nno-autostart\nno-auto-key-retrieve\ntrust-model always\n',
    };
    const { isOk, stderr } = await this.#withFiles(files, async (cwd) => {
      const run = { cwd, env: { GNUPGHOME: cwd, TMPDIR: cwd }, signal };
      if (signers.openPgp !== '' && /^gpgsig -----BEGIN PGP/m.test(header))
        await runProgram('gpg', ['--import', 'keys.asc'], run);
      return this.#git(['verify-commit', id], run, { 'gpg.ssh.allowedSignersFile': 'allowed' });
    });
    if (/cannot run ssh-keygen/.test(stderr)) throw missingProgram('ssh-keygen');
    return isOk ? undefined : `Its signature isn't a valid one by an allowed key. ${mergeAdvice}`;
  }

  /** The output of a command that reads the copy. @throws ShoalError `git-unreadable`, and like `runProgram` */
  async read(args: readonly string[], signal: AbortSignal, input = ''): Promise<Buffer> {
    const { isOk, stdout, stderr } = await this.#git(args, { signal, input });
    if (isOk) return stdout;
    await this.clear();
    throw new ShoalError('git-unreadable', `git ${args[0]} failed: ${plainText(stderr, 300)}`);
  }

  async #create(url: string, signal: AbortSignal): Promise<void> {
    const { stdout } = await runProgram('git', ['version'], { signal });
    const [, major, minor] = /(\d+)\.(\d+)/.exec(stdout.toString()) ?? [];
    if (Number(major) * 1000 + Number(minor) < 2034) throw missingProgram('git');
    await this.clear();
    await mkdir(this.#home, { recursive: true, mode: 0o700 });
    // A new name, because a git that outlived a killed controller may still write to the old one.
    this.#copy = { path: await mkdtemp(join(this.#home, 'copy-')), url, tip: '', packs: 0 };
    await this.read(['init', '--quiet', '--bare', '--template='], signal);
  }

  /** Runs a command that talks to the server, within the limits. */
  async #ask(args: readonly string[], branch: Branch, access: Access, signal: AbortSignal): Promise<string> {
    const { bytes, timeoutMs } = this.#limits;
    const full = new AbortController();
    const measure = async (): Promise<void> => {
      if ((await sizeOf(this.#home)) > bytes) full.abort(tooLarge(bytes));
    };
    // Only this command knows the server, so that no other one fetches a missing file.
    const config = {
      ...access.config,
      'remote.origin.url': branch.url,
      'remote.origin.promisor': 'true',
      'remote.origin.partialCloneFilter': `blob:limit=${largestBlob + 1}`,
    };
    const timer = setInterval(measure, 100);
    let ending: ProcessResult;
    try {
      const run = { env: access.env, timeoutMs, signal: AbortSignal.any([signal, full.signal]) };
      ending = await this.#withFiles(access.files, (cwd) => this.#git(args, { ...run, cwd }, config));
      await measure();
      full.signal.throwIfAborted();
      if (/attempting to allocate \d+ over limit/.test(ending.stderr)) throw tooLarge(bytes);
    } catch (thrown) {
      await this.clear();
      throw thrown;
    } finally {
      clearInterval(timer);
    }
    if (ending.isOk) return ending.stdout.toString();
    // A broken transfer leaves parts behind.
    if (/index-pack|\.lock|bad object|not a git repository/.test(ending.stderr)) await this.clear();
    throw fetchFailure(ending.stderr, branch);
  }

  async #withFiles<T>(files: Access['files'], use: (directory: string) => Promise<T>): Promise<T> {
    const directory = await mkdtemp(join(this.#home, 'run-'));
    try {
      for (const [name, text] of Object.entries(files))
        await writeFile(join(directory, name), text, { mode: 0o600 });
      return await use(directory);
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  }

  #git(args: readonly string[], run: Run, config: Access['config'] = {}): Promise<ProcessResult> {
    const entries = Object.entries({ ...fixedConfig, ...config });
    const env = {
      GIT_DIR: this.#copy?.path ?? this.#home,
      HOME: this.#home,
      GIT_CONFIG_NOSYSTEM: '1',
      GIT_CONFIG_GLOBAL: '/dev/null',
      GIT_ALLOW_PROTOCOL: '',
      GIT_TERMINAL_PROMPT: '0',
      GIT_LITERAL_PATHSPECS: '1',
      // A small pack can unpack to gigabytes.
      GIT_ALLOC_LIMIT: '256m',
      GIT_CONFIG_COUNT: String(entries.length),
      ...Object.fromEntries(
        entries.flatMap(([key, value], index) => [
          [`GIT_CONFIG_KEY_${index}`, key],
          [`GIT_CONFIG_VALUE_${index}`, value],
        ]),
      ),
      ...run.env,
    };
    return runProgram('git', args, { ...run, env });
  }
}

/** Files may come and go meanwhile. */
async function sizeOf(directory: string): Promise<number> {
  const names = await readdir(directory, { recursive: true }).catch(() => []);
  const found = await Promise.all(names.map((name) => stat(join(directory, name)).catch(() => undefined)));
  return found.reduce((sum, one) => sum + (one?.size ?? 0), 0);
}
