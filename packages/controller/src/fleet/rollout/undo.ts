import type { FailureView } from '@shoal/common';
import { isSkipped, type ObservedNode } from '../nodes/observed-node.js';
import type { TargetChange } from '../nodes/targets.js';
import { withExtraTime } from './extra-time.js';
import { PeerLocks } from './peer-locks.js';
import { keepRetrying } from './retrying.js';
import type { Advance, Observation, RolloutNode, RolloutState } from './state.js';
import {
  deadlineFailure,
  failureAt,
  isHalfUndone,
  isWaiting,
  runs,
  untouched,
  withoutTurn,
} from './state.js';

/** The target that returns a node to its previous revision. */
export function previousTarget(node: RolloutNode, observed: ObservedNode | undefined): TargetChange {
  const { node: name, previous } = node;
  const attempt = (observed?.attempt ?? node.attempt) + 1;
  return { node: name, revision: previous, good: previous, attempt, undo: true };
}

/** Whether the node already has its previous revision as its target. */
function isReturning({ status, deadlineAt }: RolloutNode): boolean {
  return status === 'undoing' && deadlineAt !== null;
}

/**
 * Starts to undo the rollout's changes.
 *
 * - Failed nodes have undone their change themselves, so they get their previous target immediately. So do
 *   nodes in progress.
 * - Nodes that succeeded return to their previous revision a few at a time.
 * - Nodes that ran nothing before have no previous revision, and keep this one.
 */
export function beginUndo(
  state: RolloutState,
  ending: RolloutState['ending'],
  cause: string,
  { at, nodes: observed }: Observation,
): Advance {
  const targets: TargetChange[] = [];
  const deadlineAt = at + state.policy.nodeDeadlineMs;
  const restore = (node: RolloutNode, part: Partial<RolloutNode>): RolloutNode => {
    const target = previousTarget(node, observed.get(node.node));
    targets.push(target);
    return { ...node, ...part, attempt: target.attempt };
  };
  const nodes = state.nodes.map((node): RolloutNode => {
    const seen = observed.get(node.node);
    if (isWaiting(node)) return untouched(node);
    if (node.status === 'failed') return restore(node, { deadlineAt });
    if (node.previous === 0 || seen === undefined) return node;
    if (node.status === 'offered') return restore(node, { status: 'undoing', deadlineAt, endedAt: null });
    if (node.status !== 'succeeded') return node;
    // The content is the same before and after, so there is nothing to undo.
    if (node.startedAt === null && runs(seen, seen.back)) return restore(node, { status: 'untouched' });
    return { ...node, status: 'undoing', deadlineAt: null, endedAt: null };
  });
  const base = { ...state, status: 'undoing' as const, ending, cause, nodes, waits: '', pausedAt: null };
  return { state: { ...base, canaryAt: null, endedAt: null, undone: false }, targets };
}

/** The node's failure, with the reason why its return didn't end with a working previous version; null: no such report. */
function failedReturn(node: RolloutNode, seen: ObservedNode): FailureView | null {
  const refused = failureAt(node, seen, seen.back, node.previous);
  // For the agent, the return is a change like any other, and undoing that brings the new version back.
  if (refused?.undone && seen.running !== seen.back) {
    const { untouched: _, ...failure } = node.failure ?? refused;
    const cause = node.failure === null ? '' : `: ${refused.message}`;
    const message = `the node keeps the new version, because revision ${node.previous} failed${cause}`;
    return { ...failure, undone: false, rollbackFailure: { service: refused.service, message } };
  }
  // It was still changing, so the agent has rolled back the attempt before this one.
  const { failed } = seen;
  if (!runs(seen, seen.back) || failed?.hash !== seen.hash || failed.attempt < node.attempt - 1) return null;
  const { rollbackFailure } = failed.failure;
  return rollbackFailure ? { ...(node.failure ?? failed.failure), undone: true, rollbackFailure } : null;
}

/** Adds the result of its return to a failed node. Returns the same node if there is no news. */
function withReturn(node: RolloutNode, seen: ObservedNode): RolloutNode {
  if (node.failure === null) return node;
  const { rollbackFailure, ...rest } = node.failure;
  if (rollbackFailure === undefined) {
    const failure = failedReturn(node, seen);
    return failure === null ? node : { ...node, failure };
  }
  // An operator has asked for the rollback again, and this time it has passed its gate.
  const isRepaired = !rest.undone && runs(seen, seen.back);
  return isRepaired ? { ...node, failure: { ...rest, undone: true } } : node;
}

/** Updates a node that is being undone from its observation. */
function judgeUndo(
  before: RolloutNode,
  seen: ObservedNode,
  { at, policy }: { at: number; policy: RolloutState['policy'] },
): RolloutNode {
  // A failed node returns too, and `settlement` waits for it.
  if (before.status === 'failed')
    return seen.settled ? withReturn(before, seen) : withExtraTime(before, seen, at);
  if (!isReturning(before)) return before;
  const node = keepRetrying(withExtraTime(before, seen, at), seen, {
    at,
    nodeDeadlineMs: policy.nodeDeadlineMs,
  });
  const broken = failedReturn(node, seen);
  if (runs(seen, seen.back) && broken === null) return { ...node, status: 'undone', endedAt: at };
  const failure = broken ?? failureAt(node, seen, seen.back, node.previous);
  if (failure !== null) return { ...node, status: 'failed', endedAt: at, failure };
  const left = (node.deadlineAt ?? 0) - at;
  if (isSkipped(seen)) {
    // The time while it is skipped doesn't count.
    const { nodeDeadlineMs } = policy;
    return left > nodeDeadlineMs / 2 ? node : { ...node, deadlineAt: at + nodeDeadlineMs };
  }
  if (left > 0) return node;
  return {
    ...node,
    status: 'failed',
    endedAt: at,
    failure: deadlineFailure(seen, policy.nodeDeadlineMs, node),
  };
}

/**
 * Updates all nodes that are being undone, also after the rollout has ended. Returns the same state if
 * nothing changed.
 */
export function judgeUndoing(state: RolloutState, { at, nodes: observed }: Observation): RolloutState {
  let changed = false;
  const nodes = state.nodes.map((node) => {
    const isOpen = node.status === 'undoing' || (node.status === 'failed' && state.status === 'undoing');
    const seen = isOpen ? observed.get(node.node) : undefined;
    const next = seen === undefined ? node : judgeUndo(node, seen, { at, policy: state.policy });
    changed ||= next !== node;
    return next;
  });
  return changed ? { ...state, nodes } : state;
}

/**
 * The state of a failed node. `isOver`: there is nothing more to wait for. `isBack`: it runs its previous
 * revision, or is skipped and will get it later.
 */
function settlement(
  node: RolloutNode,
  seen: ObservedNode | undefined,
  at: number,
): { readonly isOver: boolean; readonly isBack: boolean } {
  if (seen === undefined || isSkipped(seen)) return { isOver: true, isBack: true };
  if (node.previous === 0) {
    const isBack = seen.settled && seen.running !== seen.hash && !isHalfUndone(seen);
    return { isOver: isBack || seen.settled || at >= (node.deadlineAt ?? 0), isBack };
  }
  const isBack = runs(seen, seen.back);
  const isOver =
    isBack || at >= (node.deadlineAt ?? 0) || failureAt(node, seen, seen.back, node.previous) !== null;
  return { isOver, isBack };
}

/**
 * One step of undoing: starts as many nodes as allowed, and ends when every node is done or no longer waited
 * for.
 */
export function advanceUndo(state: RolloutState, observation: Observation): Advance {
  const { at, nodes: observed } = observation;
  const targets: TargetChange[] = [];
  const seenOf = (node: RolloutNode): ObservedNode | undefined => observed.get(node.node);
  const isReachable = (node: RolloutNode): boolean => {
    const seen = seenOf(node);
    return seen === undefined || !isSkipped(seen);
  };
  const settlements = state.nodes
    .filter(({ status }) => status === 'failed')
    .map((node) => ({ node, ...settlement(node, seenOf(node), at) }));
  const changing = [
    ...state.nodes.filter((node) => (isReturning(node) && isReachable(node)) || node.status === 'offered'),
    ...settlements.filter(({ isOver }) => !isOver).map(({ node }) => node),
  ].map(({ node }) => node);
  const locks = new PeerLocks(observed, changing);
  let inProgress = changing.length;
  const nodes = state.nodes.map((node) => {
    if (node.status !== 'undoing' || isReturning(node)) return node;
    if (isReachable(node)) {
      if (inProgress >= state.bound || !locks.take(node.node)) return node;
      inProgress += 1;
    }
    const target = previousTarget(node, seenOf(node));
    targets.push(target);
    return { ...node, attempt: target.attempt, deadlineAt: at + state.policy.nodeDeadlineMs };
  });
  if (targets.length > 0) return { state: { ...state, nodes }, targets };
  if (inProgress > 0 || nodes.some((node) => node.status === 'undoing' && !isReturning(node)))
    return { state, targets };
  const undone =
    settlements.every(({ isBack }) => isBack) &&
    state.nodes.every(({ status, startedAt }) => status !== 'succeeded' || startedAt === null);
  const ended = { ...state, status: state.ending, endedAt: at, undone, nodes: withoutTurn(state.nodes) };
  return { state: ended, targets };
}
