import { lengthOfTime } from '../time/time-left.js';

/** Clocks of two hosts that differ by more than this are reported, ms. */
export const clockOffsetLimitMs = 30_000;

/** Describes how far a clock is ahead of another one: `24 h ahead of`, `5 min behind`. */
export function clockOffsetText(aheadMs: number): string {
  // A day that was measured a moment short is still 24 h.
  return `${lengthOfTime(Math.abs(aheadMs) * 1.001)} ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
}
