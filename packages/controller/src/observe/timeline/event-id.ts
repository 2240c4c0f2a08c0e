/** Events per millisecond that ids can tell apart. */
const perMs = 10_000;

/**
 * The id of the next event: its time in milliseconds and a counter. Ids always increase, even if the clock is
 * set back. `newest`: the id before it.
 */
export function nextEventId(newest: string | undefined, now: number): string {
  const [ms = 0, count = 0] = (newest ?? '').split('-').map(Number);
  if (now > ms) return idOf(now, 0);
  return count + 1 < perMs ? idOf(ms, count + 1) : idOf(ms + 1, 0);
}

function idOf(ms: number, count: number): string {
  return `${String(ms).padStart(13, '0')}-${String(count).padStart(4, '0')}`;
}
