import type { Clock } from '../../host/clock.js';
import type { Outcome } from '../model/outcome.js';
import { Lock } from './lock.js';

/** Work on the host. `superseded` aborts when a manifest replaces it. Undefined: there was nothing to do. */
export type Job = (superseded: AbortSignal) => Promise<Outcome | undefined>;

export interface WorkerOptions {
  readonly clock: Clock;
  readonly stopping: AbortSignal;
  /** Brings the service up to date with members, lease and certificates. False: ask again later. Never rejects. */
  readonly update: (worker: ServiceWorker, superseded: AbortSignal) => Promise<boolean>;
  readonly becameIdle: () => void;
}

/** How long an update can continue once a manifest needs its service, in milliseconds. */
const graceMs = 10_000;

/**
 * Runs the changes of one service, one at a time. A change has the service's files locked, except while it waits. Then
 * the service can take updates, so that a load balancer never keeps a dead backend for long.
 */
export class ServiceWorker {
  readonly name: string;
  readonly #options: WorkerOptions;
  readonly #queue = new Lock();
  #changes = 0;
  #job: AbortController | undefined;
  #update: { readonly done: Promise<void>; readonly end: AbortController } | undefined;
  #isLocked = false;
  /** The service may not have the current facts. */
  #isOutdated = false;
  /** Another update must follow the one in progress. */
  #repeats = false;

  constructor(name: string, options: WorkerOptions) {
    this.name = name;
    this.#options = options;
  }

  /** Whether a change has the service. */
  get isReserved(): boolean {
    return this.#queue.isHeld;
  }

  get isLocked(): boolean {
    return this.#isLocked;
  }

  get isIdle(): boolean {
    return !this.isReserved && this.#update === undefined;
  }

  /** Differs after every change; undefined during one. */
  get quiet(): number | undefined {
    return this.isReserved ? undefined : this.#changes;
  }

  /** Runs a job after those that are already waiting. */
  async run(job: Job): Promise<Outcome | undefined> {
    await this.#queue.acquire();
    this.#job = new AbortController();
    try {
      await this.lock();
      return this.#options.stopping.aborted ? { kind: 'interrupted' } : await job(this.#job.signal);
    } finally {
      this.#job = undefined;
      this.release();
    }
  }

  /** Gives the service to a revision, before all waiting jobs, until `release`. False: `signal` ended the wait. */
  reserve(signal?: AbortSignal): Promise<boolean> {
    return this.#queue.acquire(signal, true);
  }

  release(): void {
    this.#changes += 1;
    this.#queue.release();
    this.unlock();
    if (this.isIdle) this.#options.becameIdle();
  }

  /** Asks the running job and update to end. */
  supersede(): void {
    this.#job?.abort();
    const { end } = this.#update ?? {};
    if (end) void this.#options.clock.sleep(graceMs, end.signal).then(() => end.abort());
  }

  /** Resolves when an update in progress has ended. */
  async lock(): Promise<void> {
    this.#isLocked = true;
    await this.updated();
  }

  unlock(): void {
    this.#isLocked = false;
    this.catchUp();
  }

  async updated(): Promise<void> {
    await this.#update?.done;
  }

  /** Members, lease or certificates have changed. */
  factsChanged(): void {
    this.#isOutdated = true;
    this.catchUp();
  }

  /** Starts an update, if one may be needed. */
  catchUp(): void {
    const { update, stopping, becameIdle } = this.#options;
    this.#repeats = this.#update !== undefined;
    if (this.#repeats || !this.#isOutdated || stopping.aborted) return;
    this.#isOutdated = false;
    const end = new AbortController();
    const done = update(this, end.signal).then((isUpToDate) => {
      end.abort('ended');
      this.#update = undefined;
      this.#isOutdated ||= !isUpToDate;
      if (this.#repeats) this.catchUp();
      if (this.isIdle) becameIdle();
    });
    this.#update = { done, end };
  }
}
