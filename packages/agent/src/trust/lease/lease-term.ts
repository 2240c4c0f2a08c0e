import type { ClockEvent, Lease } from '@shoal/common';

/** A lease and its term in trusted time, milliseconds since the epoch. */
export interface LeaseTerm {
  readonly lease: Lease;
  readonly startsAt: number;
  readonly endsAt: number;
  /**
   * How far the wall clock has been ahead of trusted time since the lease arrived, milliseconds. Default: 0.
   */
  readonly aheadMs?: number | undefined;
}

/**
 * Moves the term when the trusted time adopts the wall clock: if that was already ahead when the lease
 * arrived, the difference isn't elapsed time. `aheadMs`: how far the wall clock is ahead now.
 */
export function followClock(held: LeaseTerm, events: readonly ClockEvent[], aheadMs: number): LeaseTerm {
  const { startsAt, endsAt, aheadMs: before = 0 } = held;
  if (before === 0) return held;
  const adopted = events.reduce((sum, event) => sum + (event.kind === 'adopted' ? event.byMs : 0), 0);
  const along = Math.min(before, adopted);
  const left = Math.max(0, Math.min(before - along, aheadMs));
  return { ...held, startsAt: startsAt + along, endsAt: endsAt + along, aheadMs: left };
}
