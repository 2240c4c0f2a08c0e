/** Timers may fire this much too early, milliseconds. */
const earlyMs = 2;

/**
 * Milliseconds until the next multiple of an interval. Regular checks that wait this long share one wake-up,
 * which costs an idle process more than most of the checks do.
 * @param elapsedMs the time by `Clock.elapsed`
 */
export function untilNextRound(intervalMs: number, elapsedMs: number): number {
  if (intervalMs <= earlyMs) return intervalMs;
  return Math.ceil(intervalMs + earlyMs - ((elapsedMs + earlyMs) % intervalMs));
}
