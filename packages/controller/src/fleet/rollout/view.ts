import {
  hasUndone,
  isRolloutEnded,
  noticeText,
  notWorking,
  partly,
  type RolloutNodeView,
  type RolloutView,
  type WatchView,
} from '@shoal/common';
import { promoteAt } from './machine.js';
import { heldNotice, rolloutNotice } from './notice.js';
import { possibleActions } from './possible-actions.js';
import { states } from './requests.js';
import type { RolloutNode, RolloutState } from './state.js';
import { isAwaitingTurn } from './state.js';

/**
 * The rollout as operations return it. `newest`: a higher revision, if the rollout no longer accepts
 * requests. `isHeld`: see `Holds`.
 */
export function rolloutView(
  state: RolloutState,
  newest: number = state.revision,
  isHeld = false,
): RolloutView {
  const { revision, from, status, policy, batches, startedAt, endedAt, undone, request } = state;
  const notice = isHeld && !isRolloutEnded(status) ? heldNotice(state) : rolloutNotice(state, newest);
  const isTimed =
    !state.queued && !isAwaitingTurn(state) && (status === 'running' || status === 'awaiting-promotion');
  return {
    revision,
    from,
    services: state.services,
    ...(state.settings && { settings: true }),
    ...(state.queued && !isRolloutEnded(status) && { queued: state.queued }),
    status,
    strategy: policy.strategy,
    batches,
    startedAt,
    endedAt,
    promoteAt: promoteAt(state),
    deadlineAt: isTimed ? state.deadlineAt : null,
    undone,
    request,
    possible: newest > revision ? [] : possibleActions(state),
    notice,
    message: notice === null ? '' : `${noticeText(notice)}.`,
    nodes: state.nodes.map(nodeView),
    ...(state.watch && { watch: newest > revision ? replaced(state.watch, newest) : state.watch }),
  };
}

function replaced(watch: WatchView, newest: number): WatchView {
  const text = `revision ${newest} is newer`;
  return watch.status === 'watching' ? { ...watch, status: 'interrupted', text } : watch;
}

function nodeView({
  deadlineAt: _deadlineAt,
  attempt: _attempt,
  retry,
  ...node
}: RolloutNode): RolloutNodeView {
  if (retry === undefined || (node.status !== 'offered' && node.status !== 'undoing')) return node;
  const { until: _until, ...shown } = retry;
  return { ...node, retry: shown };
}

/**
 * The newest revision and its outcome unless it succeeded: `revision 8 (aborted, undone; nodes run 7)`.
 * `active`: the newest revision whose rollout succeeded; 0: none.
 */
export function revisionSummary(state: RolloutState, active: number): string {
  const { revision, status, undone } = state;
  if (status === 'succeeded') return `revision ${revision}`;
  if (!isRolloutEnded(status)) return `revision ${revision} (${states[status]})`;
  const back = hasUndone(state) ? `, ${partly(state)}undone${notWorking(state)}` : '';
  const nodes = undone && active > 0 ? `; nodes run ${active}` : '';
  return `revision ${revision} (${status}${undone ? back : ', not undone'}${nodes})`;
}

/** Whether nodes that the rollout left behind can still change their state. */
export function hasLateNodes(state: RolloutState): boolean {
  if (!isRolloutEnded(state.status) || state.status === 'superseded') return false;
  return state.nodes.some(
    ({ status }) => status === 'offline' || status === 'offered' || status === 'undoing',
  );
}
