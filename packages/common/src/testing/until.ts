import { setTimeout as pause } from 'node:timers/promises';

/** How to wait. */
export interface UntilOptions {
  /** Long enough for slow machines, ms. Default 90000. */
  readonly timeoutMs?: number;
  /** Pause between two tries, ms. Default 10. After a slow try it is as long as the try, up to a second. */
  readonly intervalMs?: number;
  /** An error of the condition means "not yet". Default: it ends the wait. */
  readonly retryErrors?: boolean;
}

/**
 * For tests: repeats a condition until it returns a truthy value, and returns that.
 *
 * @param what - what the test waits for, for the error message: `the node to be back`
 * @param options - how to wait, or only the timeout in ms
 * @throws Error after the timeout, with what the condition returned or threw last
 */
export async function until<T>(
  what: string,
  condition: () => T | Promise<T>,
  options: UntilOptions | number = {},
): Promise<NonNullable<T>> {
  const given = typeof options === 'number' ? { timeoutMs: options } : options;
  const { timeoutMs = 90_000, intervalMs = 10, retryErrors = false } = given;
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const began = performance.now();
    let last: unknown;
    try {
      const value = await condition();
      if (value) return value;
      last = value;
    } catch (thrown) {
      if (!retryErrors) throw thrown;
      last = thrown instanceof Error ? thrown.message : thrown;
    }
    if (performance.now() > deadline)
      throw new Error(`waited ${timeoutMs / 1000} s for ${what}; last: ${textOf(last)}`);
    // A condition that starts a program would otherwise keep a processor busy.
    await pause(Math.max(intervalMs, Math.min(performance.now() - began, 1000)));
  }
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : String(JSON.stringify(value));
}
