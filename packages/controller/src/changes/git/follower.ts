import { join } from 'node:path';
import { type GitSourceView, messageOf, type ProxySettings, SerialQueue, ShoalError } from '@shoal/common';
import { onlyRetries } from '../../fleet/rollout/retrying.js';
import { accessOf } from './access.js';
import { errorText, type Head, readHead } from './read-head.js';
import { Repository } from './repository.js';
import { readCredentials, readSource, type Source, type SourceStore } from './source.js';
import { type TakeDeps, takeCommit } from './take-commit.js';

export interface FollowerDeps extends TakeDeps, SourceStore {
  readonly config: { readonly dataDir: string };
  readonly proxy: ProxySettings | undefined;
}

/** The result of the last fetch. */
export interface Fetched extends Pick<GitSourceView, 'fetchedAt' | 'problem'> {
  /** Undefined if it failed. */
  readonly head?: Head;
}

const tickMs = 250;
/** The longest waits after a failed fetch, and after a commit couldn't be applied for the moment. */
const retryMs = { fetch: 60_000, commit: 10_000 };

/** Fetches the branch and takes its commits, one round at a time. It only lives while its controller leads. */
export class Follower {
  readonly #deps: FollowerDeps;
  readonly #repository: Repository;
  readonly #rounds = new SerialQueue();
  #fetched: Fetched = { fetchedAt: null, problem: null };
  /** The settings that `#fetched` belongs to, as JSON. */
  #settings = '';
  /** The round that hasn't begun yet. */
  #next: Promise<void> | undefined;
  #abort = new AbortController();
  #isStopped = false;
  /** Only set while there is a source. */
  #timer: NodeJS.Timeout | undefined;
  /** By `performance.now`. */
  #fetchAt = 0;
  /** The state of the rollouts at the last round. */
  #rollouts = '';

  constructor(deps: FollowerDeps) {
    this.#deps = deps;
    this.#repository = new Repository(join(deps.config.dataDir, 'git'));
  }

  get fetched(): Fetched {
    return this.#fetched;
  }

  /** False: there is no source. */
  get isActive(): boolean {
    return this.#timer !== undefined;
  }

  start(): void {
    void this.sync();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#abort.abort();
    await this.#rounds.idle();
    clearInterval(this.#timer);
  }

  /** Fetches and decides. Calls during a round share the next one. Never rejects. */
  sync(): Promise<void> {
    this.#fetchAt = 0;
    return this.review();
  }

  /** Like `sync`, but a fetch in progress is cancelled: its settings are outdated. */
  restart(): Promise<void> {
    this.#abort.abort();
    this.#abort = new AbortController();
    this.#settings = '';
    this.#fetched = { fetchedAt: null, problem: null };
    return this.sync();
  }

  /** Like `sync`, but it only fetches if that is due. */
  review(): Promise<void> {
    this.#next ??= this.#rounds.run(async () => {
      this.#next = undefined;
      if (this.#isStopped) return;
      await this.#round(this.#abort.signal).catch((err: unknown) => {
        this.#deps.logger.error({ err }, 'Git source not checked');
        this.#fetched = {
          ...this.#fetched,
          problem: { reason: 'internal', text: `It can't be checked: ${messageOf(err)}` },
        };
        this.#retry(retryMs.commit);
      });
    });
    return this.#next;
  }

  async #round(signal: AbortSignal): Promise<void> {
    const { store, isPaused } = this.#deps;
    this.#rollouts = this.#rolloutsNow();
    this.#timer ??= setInterval(() => this.#tick(), tickMs).unref();
    const isDue = performance.now() >= this.#fetchAt;
    if (isDue) this.#fetchAt = Number.POSITIVE_INFINITY;
    let source = await readSource(store);
    if (source === undefined) {
      clearInterval(this.#timer);
      this.#timer = undefined;
      return this.#repository.clear();
    }
    if (isPaused()) return this.#retry(0);
    if (isDue) {
      await this.#update(source.value, signal);
      source = await readSource(store);
    }
    if (source === undefined || signal.aborted) return;
    const head = JSON.stringify(source.value.settings) === this.#settings ? this.#fetched.head : undefined;
    const parts = { ...this.#deps, isPaused: () => isPaused() || signal.aborted };
    if (await takeCommit(parts, source, head)) this.#retry(retryMs.commit);
  }

  async #update(source: Source, signal: AbortSignal): Promise<void> {
    const { proxy, logger, now } = this.#deps;
    const { settings } = source;
    const key = JSON.stringify(settings);
    const { head: last, fetchedAt, problem: old } = this.#fetched;
    try {
      const access = await accessOf(settings, await readCredentials(this.#deps, settings.url), proxy);
      const id = await this.#repository.update(settings, access, signal);
      const isKnown = last?.commit.id === id && key === this.#settings;
      const head = isKnown ? last : await readHead(this.#repository, id, source, signal);
      signal.throwIfAborted();
      [this.#fetched, this.#settings] = [{ head, fetchedAt: now(), problem: null }, key];
    } catch (thrown) {
      if (signal.aborted) return;
      const error = ShoalError.from(thrown);
      this.#fetched = { fetchedAt, problem: { reason: error.reason, text: errorText(error) } };
      if (old?.reason !== error.reason) logger.warn({ err: error }, 'Git branch not fetched');
      this.#retry(retryMs.fetch);
    }
    this.#retry(settings.intervalMs);
  }

  #tick(): void {
    const isDue = performance.now() >= this.#fetchAt || this.#rolloutsNow() !== this.#rollouts;
    if (isDue && !this.#deps.isPaused()) void this.review();
  }

  /** Fetches again after this time at the latest. */
  #retry(ms: number): void {
    this.#fetchAt = Math.min(this.#fetchAt, performance.now() + ms);
  }

  #rolloutsNow(): string {
    return this.#deps.rollouts.current.map((one) => [one.revision, one.status, onlyRetries(one)]).join();
  }
}
