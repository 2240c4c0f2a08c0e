import { isRolloutEnded, listed, type NodeView, type Notice } from '@shoal/common';
import { attentionNotice, isRejected } from '../../fleet/rollout/notice.js';
import { hasFailed, type RolloutState } from '../../fleet/rollout/state.js';

/** Whether it hasn't ended, or has failed and left its changes on nodes. */
export function isUnsettled(state: RolloutState): boolean {
  return !isRolloutEnded(state.status) || (hasFailed(state) && !state.undone && !state.queued);
}

/** What needs attention about the current rollouts. `latest`: the highest revision. */
export function rolloutNotices(
  current: readonly RolloutState[],
  latest: number,
  nodes: readonly NodeView[],
  now: number,
): Notice[] {
  return current.flatMap((state) => {
    const notice = attentionNotice(state, now);
    if (notice === undefined) return [];
    const { revision, services } = state;
    // Once there are later changes, its number alone says little.
    const about = revision < latest && services.length > 0 ? `. It concerns ${listed(services, 3)}` : '';
    // The notice of a node that rejected it also has the reason.
    const isExplained =
      isRejected(state) &&
      nodes.some(
        ({ connected, failed }) => connected && failed?.revision === revision && failed.failure.untouched,
      );
    return { ...notice, text: notice.text + about, ...(isExplained && { isExplained }) };
  });
}
