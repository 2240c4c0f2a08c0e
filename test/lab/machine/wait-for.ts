import { until } from '@shoal/common/testing/until';

/** How long and for what to wait. */
export interface WaitOptions {
  /** Give up after this many milliseconds. Default 60,000. */
  timeoutMs?: number;
  /** Pause between two tries, in milliseconds. Default 200. */
  intervalMs?: number;
  /** What it waits for, for the error message: "the node to be seen as failed". */
  what: string;
}

/** Waits for something on other hosts: an error means "not yet". */
export function waitFor<T>(
  condition: () => T | Promise<T>,
  { what, timeoutMs = 60_000, intervalMs = 200 }: WaitOptions,
): Promise<NonNullable<T>> {
  return until(what, condition, { timeoutMs, intervalMs, retryErrors: true });
}
