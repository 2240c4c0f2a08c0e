import { setTimeout as delay } from 'node:timers/promises';
import { type GossipKeysView, ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { stageLine, waitHint, waitLines } from '../../terminal/output/gossip-keys.js';

/** Delay before an unreachable controller is asked again, in ms. */
const againMs = 1000;

/** What to watch, and until when. */
export interface FollowOptions {
  readonly isReached: (view: GossipKeysView) => boolean;
  /** The progress as text, printed when it changes. */
  readonly progress: (view: GossipKeysView) => string;
  /** What continues after watching ends, for messages. */
  readonly what: string;
  /** Default: ten minutes. */
  readonly timeoutMs?: number;
}

/**
 * Watches the gossip keys until `isReached`, and returns the last view. If the controller restarts, it waits
 * for it.
 *
 * @throws ShoalError `deadline_exceeded` after `timeoutMs`, `unavailable` on interruption
 */
export async function followGossipKeys(
  context: CommandContext,
  client: ControllerClient,
  { isReached, progress, what, timeoutMs = 600_000 }: FollowOptions,
): Promise<GossipKeysView> {
  const timeout = AbortSignal.timeout(timeoutMs);
  const signal = AbortSignal.any([context.interrupted, timeout]);
  let printed = '';
  const print = (text: string): void => {
    if (text !== printed && !context.json) context.note(text);
    printed = text;
  };
  while (!signal.aborted) {
    try {
      for await (const view of client.watch('gossip-key.watch', {}, signal)) {
        if (isReached(view)) return view;
        print(progress(view));
      }
    } catch (error) {
      if (!ShoalError.is(error) || error.code !== 'unavailable') throw error;
      print('The controller is unreachable. Waiting for it ...');
    }
    await delay(againMs, undefined, { signal }).catch(() => undefined);
  }
  const hint = 'To keep watching: shoal gossip-key ls --follow';
  if (timeout.aborted)
    throw new ShoalError(
      'wait-timeout',
      `Stopped watching after ${timeoutMs / 1000} s; ${what} continues${printed && `. ${printed}`}`,
      {
        hint,
      },
    );
  throw new ShoalError('watch-interrupted', `Stopped watching; ${what} continues`, { hint });
}

/** The progress of a rotation, and which members it waits for. */
export function rotationProgress({ rotation }: GossipKeysView): string {
  if (rotation === null) return '';
  const stuck = rotation.waitingFor.some(({ why }) => why === 'away' || why === 'silent');
  if (!stuck) return stageLine(rotation);
  const hint = waitHint(rotation, Date.now());
  return [stageLine(rotation), ...waitLines(rotation), ...(hint === undefined ? [] : [hint])].join('\n');
}
