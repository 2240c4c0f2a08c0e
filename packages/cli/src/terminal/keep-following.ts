import { setTimeout as delay } from 'node:timers/promises';
import { ShoalError } from '@shoal/common';
import type { CommandContext } from './context.js';

/** Delay before an unreachable controller is asked again, in ms. */
const againMs = 1000;

/**
 * Takes what a stream returns until Ctrl-C. While the controller restarts, it waits for it, then opens the stream
 * again.
 */
export async function keepFollowing<T>(
  context: Pick<CommandContext, 'interrupted' | 'note'>,
  open: () => AsyncIterable<T>,
  take: (item: T) => void,
): Promise<void> {
  const { interrupted: signal } = context;
  let isAway = false;
  while (!signal.aborted) {
    try {
      for await (const item of open()) {
        isAway = false;
        take(item);
      }
    } catch (error) {
      if (!ShoalError.is(error) || error.code !== 'unavailable') throw error;
      if (!isAway) context.note('The controller is unreachable. Waiting for it ...');
      isAway = true;
    }
    await delay(againMs, undefined, { signal }).catch(() => undefined);
  }
}
