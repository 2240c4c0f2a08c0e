import { setTimeout as delay } from 'node:timers/promises';
import { ShoalError } from '@shoal/common';

/**
 * Waits until `condition` returns true, checking every 100 ms. Errors mean "not yet", except `step_failed`,
 * which is final.
 *
 * @param ref - whether waiting keeps the process alive when everything else has ended (default: false)
 * @throws ShoalError `deadline_exceeded` after `timeoutMs` (default: 60 s), with the last error as its cause
 */
export async function until(
  condition: () => Promise<boolean>,
  what: string,
  { timeoutMs = 60_000, ref = false }: { readonly timeoutMs?: number; readonly ref?: boolean } = {},
): Promise<void> {
  const end = performance.now() + timeoutMs;
  let last: unknown;
  while (performance.now() < end) {
    try {
      if (await condition()) return;
    } catch (error) {
      if (ShoalError.is(error) && error.code === 'step_failed') throw error;
      last = error;
    }
    await delay(100, undefined, { ref });
  }
  throw new ShoalError('wait-timeout', `Timed out after ${timeoutMs / 1000} s waiting for ${what}`, {
    cause: last,
  });
}
