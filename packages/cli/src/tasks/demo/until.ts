import { setTimeout as delay } from 'node:timers/promises';
import { ShoalError } from '@shoal/common';

interface WaitOptions {
  readonly timeoutMs?: number;
  readonly intervalMs?: number;
  readonly ref?: boolean;
  readonly signal?: AbortSignal;
}

/**
 * Waits until `condition` returns true, checking every `intervalMs` (default: 100). Errors mean "not yet", except `step_failed`,
 * which is final.
 *
 * @param ref - whether waiting keeps the process alive when everything else has ended (default: false)
 * @param signal - ends the wait with its reason
 * @throws ShoalError `deadline_exceeded` after `timeoutMs` (default: 60 s), with the last error as its cause
 */
export async function until(
  condition: () => Promise<boolean>,
  what: string,
  { timeoutMs = 60_000, intervalMs = 100, ref = false, signal }: WaitOptions = {},
): Promise<void> {
  const end = performance.now() + timeoutMs;
  let last: unknown;
  while (performance.now() < end) {
    signal?.throwIfAborted();
    try {
      if (await condition()) return;
    } catch (error) {
      if (ShoalError.is(error) && error.code === 'step_failed') throw error;
      last = error;
    }
    await delay(intervalMs, undefined, { ref });
  }
  throw new ShoalError('wait-timeout', `Timed out after ${timeoutMs / 1000} s waiting for ${what}`, {
    cause: last,
  });
}
