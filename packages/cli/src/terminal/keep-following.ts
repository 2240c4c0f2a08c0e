import { setTimeout as delay } from 'node:timers/promises';
import { formatDuration, ShoalError } from '@shoal/common';
import type { CommandContext } from './context.js';

/** Delay before an unreachable controller is asked again, in ms. */
const againMs = 1000;

/** Enough for the reboot of the controller's host after a system update, in ms. */
const longestAwayMs = 15 * 60_000;

/** The result for which a command follows a stream. */
export interface Awaited {
  /** Such as `the rollout of revision 7`. */
  readonly what: string;
  readonly hint: string;
  /** How long the controller may be unreachable, in ms. Default: 15 minutes. */
  readonly awayMs?: number;
}

/**
 * Takes what a stream returns until Ctrl-C. While the controller restarts, it waits for it, then opens the stream
 * again.
 *
 * @param awaited absent: the stream has no result, and the controller may be away for any time
 * @throws ShoalError `deadline_exceeded` if the controller stays away
 */
export async function keepFollowing<T>(
  context: Pick<CommandContext, 'interrupted' | 'note'>,
  open: () => AsyncIterable<T>,
  take: (item: T) => void,
  awaited?: Awaited,
): Promise<void> {
  const { interrupted: signal } = context;
  let awaySince: number | undefined;
  while (!signal.aborted) {
    try {
      for await (const item of open()) {
        awaySince = undefined;
        take(item);
      }
    } catch (error) {
      if (!ShoalError.is(error) || error.code !== 'unavailable') throw error;
      if (awaySince === undefined) context.note('The controller is unreachable. Waiting for it ...');
      awaySince ??= performance.now();
      if (awaited !== undefined) checkAway(performance.now() - awaySince, awaited);
    }
    await delay(againMs, undefined, { signal }).catch(() => undefined);
  }
}

function checkAway(ms: number, { what, hint, awayMs = longestAwayMs }: Awaited): void {
  if (ms < awayMs) return;
  const text = `The controller has been unreachable for ${formatDuration(awayMs)}, so the result of ${what} is unknown`;
  throw new ShoalError('wait-timeout', text, { hint });
}
