import { type GossipKeysView, ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { keepFollowing } from '../../terminal/keep-following.js';
import { stageLine, waitHint, waitLines } from '../../terminal/output/gossip-keys.js';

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
  const reached = new AbortController();
  const interrupted = AbortSignal.any([context.interrupted, timeout, reached.signal]);
  let printed = '';
  const print = (text: string): void => {
    if (text !== printed && !context.json) context.note(text);
    printed = text;
  };
  await keepFollowing(
    { interrupted, note: print },
    () => client.watch('gossip-key.watch', {}, interrupted),
    (view) => (isReached(view) ? reached.abort(view) : print(progress(view))),
  );
  if (reached.signal.aborted) return reached.signal.reason as GossipKeysView;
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
