/** The state of a host's clocks at one moment. */
export interface ClockReading {
  /** The wall clock, in ms since the epoch. Users with enough rights can change it. */
  readonly wall: number;
  /** Identifies this boot of the host (/proc/sys/kernel/random/boot_id). */
  readonly bootId: string;
  /** Milliseconds since boot, including suspend (CLOCK_BOOTTIME). Nobody can change it. */
  readonly bootTime: number;
  /** Identifies the host, in case the state is copied to another one. Undefined if unknown. */
  readonly hostId?: string | undefined;
}

/** The clock's state on disk, as JSON. */
export interface TrustedClockState {
  /** A lower bound of the true time when the state was saved, in ms since the epoch. */
  readonly floor: number;
  /**
   * The boot, and the time since then, for which `floor` is valid. Within the same boot, elapsed time is
   * added to it, even if no process was running.
   */
  readonly bootId: string;
  readonly bootTime: number;
  /**
   * The host of that boot. After a reboot of the same host, at least the time since the new boot has elapsed.
   */
  readonly hostId?: string | undefined;
  /** How much the wall clock can still gain without being doubted, in ms. */
  readonly slack: number;
  /** Jumps of the wall clock that aren't accepted yet, smallest first. */
  readonly leaps: readonly ClockClaim[];
}

/** The wall clock has been at least `ahead` of the trusted time for `held` of running time, in ms. */
export interface ClockClaim {
  readonly ahead: number;
  readonly held: number;
}

/** A change of the clock that is reported once. Durations are in ms. */
export type ClockEvent =
  /**
   * The wall clock is ahead by more than normal drift. It is ignored for `holdMs`, unless it is corrected.
   * `rebooted`: the host was off since the last reading, which can explain the jump.
   */
  | {
      readonly kind: 'leapt-ahead';
      readonly byMs: number;
      readonly holdMs: number;
      readonly rebooted: boolean;
    }
  /** The clock stayed ahead for the whole hold time, so the wall clock's time is now used. */
  | { readonly kind: 'adopted'; readonly byMs: number }
  /** The wall clock is behind; time is measured without it. */
  | { readonly kind: 'set-back'; readonly byMs: number }
  /** The wall clock and the trusted time agree again. */
  | { readonly kind: 'set-right' };

/**
 * How the wall clock differs from the trusted time: ahead (and accepted after another `holdMs`) or behind, by
 * `byMs`.
 */
export type ClockDoubt =
  | { readonly kind: 'ahead'; readonly byMs: number; readonly holdMs: number }
  | { readonly kind: 'behind'; readonly byMs: number };

/**
 * A clock that can't be turned back by changing the host's clock. It never runs slower than the host. If the
 * wall clock jumps ahead, it follows only after a hold time (`leapHoldMs`), and reports it. Saving `state` to
 * a file preserves the time across restarts and reboots.
 *
 * It does no I/O: readings are passed in. Call `tick` about every minute, and before each decision.
 */
export interface TrustedClock {
  /** The trusted time at the last reading, in ms since the epoch. */
  readonly now: number;
  /** Save this to disk from time to time. Lost updates matter only after a reboot. */
  readonly state: TrustedClockState;
  readonly doubt: ClockDoubt | null;
  /**
   * Updates the clock from a reading. `termMs`: the term of the lease or license that is measured, which
   * determines the size of a jump.
   */
  tick(reading: ClockReading, termMs: number): readonly ClockEvent[];
  /**
   * Moves the time forward to `signedAt` if it is behind, because a trusted authority signed a document then.
   * The document can be of any age.
   */
  attest(signedAt: number): void;
  /**
   * Compares the clock with the current time of a connected, trusted authority. If the wall clock agrees with
   * it (within 10 minutes, or a twelfth of `termMs` if that is less), that becomes the trusted time, even if
   * it was ahead. Otherwise the time can only move forward. Returns the difference to the previous trusted
   * time; above 0, the authority is ahead.
   */
  agree(signedAt: number, reading: ClockReading, termMs?: number): number;
  /**
   * Corrects a time that was wrongly accepted: it becomes the wall clock's time, but at least `signedAt`. Use
   * this only for a new document that an operator provides (a new license), because earlier documents become
   * valid again.
   */
  restart(signedAt: number, reading: ClockReading): void;
}
