import {
  type ClockDoubt,
  type ClockReading,
  createTrustedClock,
  describeClockEvent,
  type Logger,
  type TrustedClock,
} from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';

/** The trusted time after a change that `apply` makes. */
export interface PredictedTime {
  /** Trusted time, ms since the epoch. */
  readonly now: number;
  readonly doubt: ClockDoubt | null;
  /** Stores the change. */
  readonly write: Write;
  apply(): void;
}

export interface StoredClockDeps {
  readonly store: Store;
  /** Reads the host's clocks. */
  readonly read: () => ClockReading;
  readonly logger: Logger;
}

/**
 * The controller's trusted time, which survives restarts and reboots. Irregularities of the host's clock are
 * logged.
 */
export class StoredClock {
  readonly #deps: StoredClockDeps;
  readonly #clock: TrustedClock;
  /** `termMs` of the last `tick`. */
  #termMs = Number.POSITIVE_INFINITY;

  private constructor(deps: StoredClockDeps, clock: TrustedClock) {
    this.#deps = deps;
    this.#clock = clock;
  }

  /** Continues from the stored time. */
  static async open(deps: StoredClockDeps): Promise<StoredClock> {
    const kept = await getJson(deps.store, keys.licenseClock);
    return new StoredClock(deps, createTrustedClock(kept?.value, deps.read()));
  }

  /** Trusted time at the last `tick`, ms since the epoch. */
  get now(): number {
    return this.#clock.now;
  }

  get doubt(): ClockDoubt | null {
    return this.#clock.doubt;
  }

  /** The wall clock, ms since the epoch. */
  get wall(): number {
    return this.#deps.read().wall;
  }

  /** Reads the clocks and returns the trusted time. `termMs`: see `TrustedClock`. */
  tick(termMs: number): number {
    const { logger } = this.#deps;
    this.#termMs = termMs;
    for (const event of this.#clock.tick(this.#deps.read(), termMs)) {
      const level = event.kind === 'set-right' ? 'info' : 'warn';
      logger[level](event, describeClockEvent(event));
    }
    return this.#clock.now;
  }

  /** If another host stored the time, follows the wall clock by up to `gapMs`. Call it before the first `tick`. */
  bridge(gapMs: number): void {
    const { wall, bootId, hostId } = this.#deps.read();
    const { state } = this.#clock;
    const isSameHost = bootId === state.bootId || (hostId !== undefined && hostId === state.hostId);
    if (!isSameHost) this.#clock.attest(Math.min(wall, state.floor + gapMs));
  }

  /** Moves the clock forward to a time at which the vendor signed something. */
  attest(signedAt: number): void {
    this.#clock.attest(signedAt);
  }

  /**
   * The time after taking into account that the vendor signed something at `signedAt`.
   *
   * `restart` also accepts an earlier time, which corrects a clock that ran ahead. Use it only for a license
   * that was never seen before.
   */
  predict(kind: 'attest' | 'restart', signedAt: number): PredictedTime {
    const reading = this.#deps.read();
    const clock = createTrustedClock(this.#clock.state, reading);
    clock[kind](signedAt, reading);
    clock.tick(reading, this.#termMs);
    const { now, doubt, state } = clock;
    const apply = (): void => this.#clock[kind](signedAt, this.#deps.read());
    return { now, doubt, write: putJson(keys.licenseClock, state), apply };
  }

  /** Stores the clock. */
  write(): Write {
    return putJson(keys.licenseClock, this.#clock.state);
  }
}
