import { formatDuration } from '../../base/config/duration.js';
import type { ClockDoubt, ClockEvent } from './trusted-clock.js';

/**
 * Describes a clock event for the log: `the clock jumped ahead by 9d; the new time takes effect after 1h,
 * unless the clock is corrected`.
 */
export function describeClockEvent(event: ClockEvent): string {
  switch (event.kind) {
    case 'leapt-ahead':
      return event.rebooted
        ? `this host was off for ${rough(event.byMs)}, or its clock jumped ahead; ${takesEffect(event.holdMs)}`
        : `the clock jumped ahead by ${rough(event.byMs)}; ${takesEffect(event.holdMs)}`;
    case 'adopted':
      return `the clock stayed ahead, so its time is now used: ${rough(event.byMs)} later than before`;
    case 'set-back':
      return `the clock was set back by ${rough(event.byMs)}; ${notUsed}`;
    case 'set-right':
      return 'the clock is correct again';
  }
}

/** Describes a clock that is probably wrong, as a warning. */
export function describeClockDoubt(doubt: ClockDoubt): string {
  return doubt.kind === 'ahead'
    ? `the clock is ahead by ${rough(doubt.byMs)}; ${takesEffect(doubt.holdMs)}`
    : `the clock is behind by ${rough(doubt.byMs)}; ${notUsed}`;
}

const notUsed = 'until it is corrected, elapsed time is measured without it';

function takesEffect(holdMs: number): string {
  return `the new time takes effect after ${rough(holdMs)}, unless the clock is corrected`;
}

/** Rounds days to the hour, and hours to the minute. */
function rough(ms: number): string {
  const unit = ms >= 86_400_000 ? 3_600_000 : ms >= 3_600_000 ? 60_000 : 1000;
  return formatDuration(Math.max(unit, Math.round(ms / unit) * unit));
}
