import { type Logger, ShoalError, ShutdownStack } from '@shoal/common';
import { type Leadership, type LeadershipGuard, unconfirmedError } from '../roster/leadership.js';
import type { Store } from '../store/store.js';
import { wrapStore } from '../store/wrap-store.js';
import type { ElectionKeys } from './election-keys.js';

/** Time for a leader to store what it has in memory, before the next one is elected anyway, ms. */
const finishMs = 4000;
/** Time to open, which can include a copy of the whole store, ms. */
const openMs = 300_000;

export interface TermDeps {
  readonly electionKeys: Pick<ElectionKeys, 'storeOf'>;
  /** Opens what a leader runs, and adds it to `stops`. */
  readonly lead: (leadership: Leadership, stops: ShutdownStack) => Promise<void>;
  readonly storeProblem: () => ShoalError | undefined;
  /** Called after each change of `phase` or `doubt`. */
  readonly changed: () => void;
  readonly logger: Logger;
  /** For tests. */
  readonly openMs?: number;
}

/** `over`: it can't act anymore, but some of its parts are still stopping. */
type Phase = 'opening' | 'open' | 'finishing' | 'over' | 'closed';

function tooSlowError(): ShoalError {
  return new ShoalError('leader-unavailable', "Opening the cluster's state took too long", {
    hint: 'Check the disks and network folders that this controller uses, then restart it.',
  });
}

/** One period in which this controller leads. */
export class Term implements LeadershipGuard {
  readonly number: number;
  readonly #deps: TermDeps;
  readonly #stops: ShutdownStack;
  readonly #opened: Promise<void>;
  readonly #listeners = new Set<(lapse: ShoalError | undefined) => void>();
  #phase: Phase = 'opening';
  #store: Store | undefined;
  #heldUntil = 0;
  #hasLapsed = false;
  #timer: NodeJS.Timeout | undefined;
  #closed: Promise<void> | undefined;
  /** Why it couldn't be opened. */
  failure: ShoalError | undefined;
  /** Why its memory may differ from the store. It then only serves reads, until it is abandoned. */
  doubt: ShoalError | undefined;

  /** Starts to lead. `heldUntil`: see `confirm`. */
  constructor(number: number, heldUntil: number, deps: TermDeps) {
    this.number = number;
    this.#deps = deps;
    this.#stops = new ShutdownStack(deps.logger);
    this.confirm(heldUntil);
    this.#opened = this.#open();
  }

  get phase(): Phase {
    return this.#phase;
  }

  get isOver(): boolean {
    return this.#phase === 'over' || this.#phase === 'closed';
  }

  /** Reads the clock, because after a freeze other code may run before the timer. */
  isHeld(): boolean {
    return !this.isOver && this.doubt === undefined && performance.now() < this.#heldUntil;
  }

  onChange(listener: (lapse: ShoalError | undefined) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** No other controller can lead before `heldUntil`, by `performance.now`. */
  confirm(heldUntil: number): void {
    this.#report();
    this.#heldUntil = heldUntil;
    this.#report();
  }

  /** Stops gracefully. Resolves when all parts have stopped. */
  finish(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  /** Stops without another write or message. */
  abandon(): void {
    this.#cutOff();
    void this.finish();
  }

  async #open(): Promise<void> {
    const late = setTimeout(() => this.#fail(tooSlowError()), this.#deps.openMs ?? openMs).unref();
    try {
      const store = await this.#openStore();
      if (this.#phase !== 'opening') return;
      await this.#deps.lead(
        { store, isHeld: () => this.isHeld(), onChange: (listener) => this.onChange(listener) },
        this.#stops,
      );
      if (this.#phase === 'opening') this.#enter('open');
    } catch (thrown) {
      this.#fail(thrown);
    } finally {
      clearTimeout(late);
    }
  }

  #fail(thrown: unknown): void {
    if (this.isHeld()) this.failure = ShoalError.from(thrown);
    this.abandon();
  }

  /** While the permit has lapsed, writes fail at once instead of waiting for etcd. */
  async #openStore(): Promise<Store> {
    const fenced = await this.#deps.electionKeys.storeOf(this.number, {
      onLost: (why) => {
        this.doubt = why;
        this.#report();
        this.#deps.changed();
      },
    });
    this.#store = fenced;
    return wrapStore(fenced, {
      transact: (transaction) =>
        this.isHeld() ? fenced.transact(transaction) : Promise.reject(this.#lapse()),
    });
  }

  #lapse(): ShoalError {
    return this.#deps.storeProblem() ?? unconfirmedError();
  }

  async #close(): Promise<void> {
    if (this.isHeld()) this.#enter('finishing');
    else this.#cutOff();
    const late = setTimeout(() => this.#cutOff(), finishMs);
    await this.#opened;
    await this.#stops.stop();
    clearTimeout(late);
    this.#listeners.clear();
    this.#cutOff();
    this.#enter('closed');
  }

  /** Closing the store fails the calls in progress, so that no part waits for etcd. */
  #cutOff(): void {
    if (this.isOver) return;
    this.#enter('over');
    this.#report();
    void this.#store?.close();
  }

  #enter(phase: Phase): void {
    this.#phase = phase;
    this.#deps.changed();
  }

  #report(): void {
    const { logger } = this.#deps;
    const isHeld = this.isHeld();
    clearTimeout(this.#timer);
    if (isHeld) this.#timer = setTimeout(() => this.#report(), this.#heldUntil - performance.now());
    if (this.#heldUntil === 0 || isHeld !== this.#hasLapsed) return;
    this.#hasLapsed = !isHeld;
    const lapse = isHeld ? undefined : this.#lapse();
    if (lapse === undefined) logger.info('leadership confirmed; changes are possible again');
    else if (!this.isOver)
      logger.warn({ reason: (this.doubt ?? lapse).message }, 'leadership not confirmed; serving only reads');
    for (const listener of [...this.#listeners]) listener(lapse);
  }
}
