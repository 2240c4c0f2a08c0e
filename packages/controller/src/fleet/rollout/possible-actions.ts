import type { RolloutAction, RolloutStatus } from '@shoal/common';
import type { RolloutState } from './state.js';

const actions: Readonly<Record<RolloutStatus, readonly RolloutAction[]>> = {
  running: ['pause', 'abort'],
  'awaiting-promotion': ['promote', 'pause', 'abort'],
  paused: ['resume', 'abort'],
  undoing: ['keep'],
  failed: ['retry', 'undo'],
  aborted: ['retry', 'undo'],
  succeeded: ['retry'],
  superseded: [],
};

/** What an operator can do with the newest rollout now, most likely first. */
export function possibleActions({
  status,
  undone,
  nodes,
  migrated = [],
}: RolloutState): readonly RolloutAction[] {
  const usual = actions[status];
  const offered =
    migrated.length === 0
      ? usual
      : usual.flatMap((one) => (one === 'undo' ? [] : one === 'abort' ? 'keep' : one));
  return offered.filter((action) => {
    if (action === 'undo')
      return !undone && nodes.some((node) => node.startedAt !== null && node.previous > 0);
    if (action === 'retry' && status === 'succeeded') return nodes.some((node) => node.status === 'failed');
    return true;
  });
}
