import { lengthOfTime } from '../../base/time/time-left.js';

/** Clocks of two hosts that differ by more than this are reported, ms. */
export const clockOffsetLimitMs = 30_000;

/** Describes how far a clock is ahead of another one: `24 h ahead of`, `5 min behind`. */
export function clockOffsetText(aheadMs: number): string {
  // A day that was measured a moment short is still 24 h.
  return `${lengthOfTime(Math.abs(aheadMs) * 1.001)} ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
}

/** A remote clock in whole seconds, between two readings of the local one; ms since the epoch. */
export interface ClockSample {
  readonly before: number;
  readonly remote: number;
  readonly after: number;
}

/** How far the local clock is ahead, ms. Only counts the part that a slow answer can't explain. */
export function clockLead({ before, remote, after }: ClockSample): number {
  return Math.max(0, before - remote - 1000) + Math.min(0, after - remote);
}
