import type { Clock } from '../../host/clock.js';
import type { Outcome } from '../model/outcome.js';
import { Lock } from './lock.js';

/** Work on the host. `superseded` aborts when a manifest replaces it. Undefined: there was nothing to do. */
export type Job = (superseded: AbortSignal) => Promise<Outcome | undefined>;

/** How an update with new members, a lease or a certificate reaches a service. */
export type UpdateMode =
  /** No change has touched its files. The update has its own journal, because a rollback must not bring back a former pool. */
  | 'separate'
  /** It has its new files, and is healthy. The update joins the change's journal, because a file can have only one backup. */
  | 'joined'
  /** The same, but its traffic is being judged, so no update may restart it. */
  | 'observed'
  /** It may have some old and some new files. The update waits, because a reload could load half a configuration. */
  | 'locked';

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
  #mode: UpdateMode = 'separate';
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

  get mode(): UpdateMode {
    return this.#mode;
  }

  get isLocked(): boolean {
    return this.#mode === 'locked';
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
      await this.enter('locked');
      return this.#options.stopping.aborted ? { kind: 'interrupted' } : await job(this.#job.signal);
    } finally {
      this.#job = undefined;
      this.release();
    }
  }

  /** For `Reservations`: takes the service before all waiting jobs. */
  async reserve(): Promise<void> {
    await this.#queue.acquire(undefined, true);
  }

  release(): void {
    this.#changes += 1;
    this.#queue.release();
    void this.enter('separate');
    if (this.isIdle) this.#options.becameIdle();
  }

  /** Asks the running job and update to end. */
  supersede(): void {
    this.#job?.abort();
    const { end } = this.#update ?? {};
    if (end) void this.#options.clock.sleep(graceMs, end.signal).then(() => end.abort());
  }

  /** Locking waits for the update in progress. Any other mode starts the update that was held back. */
  async enter(mode: UpdateMode): Promise<void> {
    this.#mode = mode;
    if (mode === 'locked') await this.updated();
    else this.catchUp();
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
