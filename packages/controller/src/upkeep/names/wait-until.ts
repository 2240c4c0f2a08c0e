import { setTimeout as pause } from 'node:timers/promises';

/** Waits until a condition has held for `forMs` without a break. False after `withinMs`, or when `signal` aborts. */
export async function waitUntil(
  holds: () => boolean,
  {
    withinMs,
    forMs,
    signal,
  }: { readonly withinMs: number; readonly forMs: number; readonly signal: AbortSignal },
): Promise<boolean> {
  const start = performance.now();
  let failedAt = start;
  for (let now = start; now - start < withinMs && !signal.aborted; now = performance.now()) {
    if (!holds()) failedAt = now;
    else if (now - failedAt >= forMs) return true;
    await pause(100);
  }
  return false;
}
