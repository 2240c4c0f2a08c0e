import { spawn } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { coded, getOrAdd } from '@shoal/common';
import { type Mount, networkMountOf, readMounts } from './mounts.js';
import { StepError } from './step-error.js';

export interface NetworkMountsDeps {
  readonly readMounts: () => readonly Mount[];
  /** Resolves when the mount's server has answered, even with an error. */
  readonly probe: (path: string) => Promise<void>;
  /** How long a server may take, ms. */
  readonly timeoutMs: number;
  /** How long the table of mounts and an answer are trusted, ms. */
  readonly freshMs: number;
}

/**
 * Keeps the agent away from mounts whose server doesn't answer. Node has four threads for all file operations, and can't
 * cancel one that hangs. So a child process asks first, and it stays until the server is back.
 */
export class NetworkMounts {
  /** Called when `hung` has changed. */
  onChanged: () => void = () => {};
  readonly #deps: NetworkMountsDeps;
  #table: { readonly at: number; readonly mounts: readonly Mount[] } | undefined;
  /** By the mounts' ids: whether the present probe has answered in time. */
  readonly #probes = new Map<string, Promise<boolean>>();
  readonly #hung = new Map<string, string>();

  constructor(deps: NetworkMountsDeps) {
    this.#deps = deps;
  }

  /** The paths of the mounts that were needed, and haven't answered since. */
  get hung(): string[] {
    return [...this.#hung.values()].sort();
  }

  /** Throws a StepError if one of the paths is on a mount that doesn't answer: after a wait the first time, then at once. */
  async require(paths: readonly string[]): Promise<void> {
    const mounts = this.#mounts();
    const needed = [...new Set(paths.flatMap((path) => networkMountOf(path, mounts) ?? []))];
    const answers = await Promise.all(
      needed.map((one) => getOrAdd(this.#probes, one.id, () => this.#ask(one))),
    );
    const silent = needed[answers.indexOf(false)];
    if (silent !== undefined) throw new StepError(coded('mount-hung', { path: silent.path }));
  }

  /** Like `require`, as a question. */
  answer(paths: readonly string[]): Promise<boolean> {
    return this.require(paths).then(
      () => true,
      () => false,
    );
  }

  #mounts(): readonly Mount[] {
    const at = performance.now();
    if (this.#table !== undefined && at - this.#table.at < this.#deps.freshMs) return this.#table.mounts;
    const mounts = this.#deps.readMounts();
    this.#table = { at, mounts };
    // After `umount --lazy`, the probe still hangs, but its mount is gone.
    for (const id of this.#hung.keys()) if (!mounts.some((mount) => mount.id === id)) this.#forget(id);
    return mounts;
  }

  async #ask({ id, path }: Mount): Promise<boolean> {
    const { probe, timeoutMs, freshMs } = this.#deps;
    const answered = probe(path).then(() => true);
    const ended = new AbortController();
    const isInTime = await Promise.race([answered, delay(timeoutMs, false, { signal: ended.signal })]);
    ended.abort();
    if (isInTime) {
      setTimeout(() => this.#forget(id), freshMs).unref();
    } else {
      this.#hung.set(id, path);
      this.onChanged();
      void answered.then(() => this.#forget(id));
    }
    return isInTime;
  }

  #forget(id: string): void {
    this.#probes.delete(id);
    if (this.#hung.delete(id)) this.onChanged();
  }
}

/** The kernel caches attributes of files, but asks the server for the free space each time. */
function askForSpace(path: string): Promise<void> {
  return new Promise((resolve) => {
    const child = spawn('stat', ['--file-system', '--', path], { cwd: '/', stdio: 'ignore' });
    child.on('exit', () => resolve()).on('error', () => resolve());
    child.unref();
  });
}

/** There is one for the process, like the threads that it protects. */
export const networkMounts: NetworkMounts = new NetworkMounts({
  readMounts,
  probe: askForSpace,
  timeoutMs: 15_000,
  freshMs: 2000,
});
