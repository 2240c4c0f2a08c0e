import { coded, isRolloutEnded } from '@shoal/common';
import { isSkipped, type ObservedNode } from '../nodes/observed-node.js';
import type { TargetChange } from '../nodes/targets.js';
import { refusalAfterTask, withTaskRules } from './after-task.js';
import { isTouched, updateNodes } from './batches.js';
import { withExtraTime } from './extra-time.js';
import { nodeNames } from './node-names.js';
import { offerNext } from './offer-next.js';
import { lostReplacement } from './replacements.js';
import { keepRetrying } from './retrying.js';
import type { Advance, NodeVerdict, Observation, RolloutNode, RolloutState } from './state.js';
import {
  deadlineFailure,
  failureAt,
  isAwaitingTurn,
  isInProgress,
  isWaiting,
  runs,
  withoutTurn,
} from './state.js';
import { advanceUndo, beginUndo, judgeUndoing, previousTarget } from './undo.js';

/** Ends a rollout that a newer revision replaces. Nodes keep their current targets. */
export function supersede(state: RolloutState, at: number): RolloutState {
  return { ...state, status: 'superseded', endedAt: at, waits: '', nodes: withoutTurn(state.nodes) };
}

/**
 * Restarts the deadlines of nodes in progress after a restart of the controller, because nothing was measured
 * while it was down.
 */
export function resumeAfterStart(state: RolloutState, at: number): RolloutState {
  if (!state.nodes.some(isInProgress)) return state;
  const deadlineAt = at + state.policy.nodeDeadlineMs;
  const isUndoing = state.status === 'undoing';
  const nodes = state.nodes.map((node) =>
    isInProgress(node) || (isUndoing && node.status === 'failed') ? { ...node, deadlineAt } : node,
  );
  return { ...state, nodes };
}

/** When a canary is promoted automatically, ms since the epoch; null: not now, or never. */
export function promoteAt({ status, canaryAt, policy }: RolloutState): number | null {
  const { promoteAfterMs } = policy.canary;
  return status === 'awaiting-promotion' && canaryAt !== null && promoteAfterMs !== null
    ? canaryAt + promoteAfterMs
    : null;
}

/**
 * The next time at which something is due, ms since the epoch; undefined: none. `after`: everything due until
 * then was already handled. Default: nothing was.
 */
export function nextDeadline(
  state: RolloutState,
  after: number = Number.NEGATIVE_INFINITY,
): number | undefined {
  if (state.status === 'superseded') return undefined;
  const times = state.nodes
    .filter((node) => isInProgress(node) || (node.status === 'failed' && state.status === 'undoing'))
    .map(({ deadlineAt }) => deadlineAt);
  if (state.status === 'running' || state.status === 'awaiting-promotion') {
    times.push(state.deadlineAt, promoteAt(state));
  }
  const set = times.filter((time) => time !== null).filter((time) => time > after);
  return set.length === 0 ? undefined : set.reduce((first, time) => Math.min(first, time));
}

/**
 * One step of the rollout: computes the next state from the stored state and the observation alone. A
 * controller that was killed at any point can therefore continue by calling it again. Returns the same state
 * if nothing changed.
 *
 * After a rollout has ended, it still tracks the nodes that were offline or in progress then.
 */
export function advance(before: RolloutState, observation: Observation): Advance {
  return withTaskRules(
    step(before, before.policy.isAccepted ? { ...observation, verdicts: undefined } : observation),
  );
}

function step(before: RolloutState, observation: Observation): Advance {
  if (before.status === 'superseded') return { state: before, targets: [] };
  const targets: TargetChange[] = [];
  if (isRolloutEnded(before.status)) {
    const state = judgeNodes(judgeUndoing(before, observation), observation, targets);
    return { state, targets };
  }
  const met = judgeUndoing(meet(before, observation), observation);
  const state = judgeNodes(met, observation, targets);
  const next = decide(state, observation);
  return { state: next.state, targets: [...targets, ...next.targets] };
}

/** Nodes that join while the rollout is being undone aren't changed any more. */
function meet(before: RolloutState, { nodes }: Observation): RolloutState {
  const met = updateNodes(before, nodes);
  const isLate = met.status === 'undoing' && met.nodes.some(isWaiting);
  return isLate ? { ...met, nodes: withoutTurn(met.nodes) } : met;
}

function decide(state: RolloutState, observation: Observation): Advance {
  if (state.status === 'undoing') return advanceUndo(state, observation);
  const cause = causeOf(state, observation.at) ?? lostReplacement(state, observation);
  if (cause === undefined) return offerNext(state, observation);
  if (state.policy.onFailure === 'undo' && !state.migrated?.length)
    return beginUndo(state, 'failed', cause, observation);
  return stop(state, cause, observation);
}

/** Why the rollout fails now; undefined if it doesn't. */
function causeOf(state: RolloutState, at: number): string | undefined {
  const failed = state.nodes.filter(({ status }) => status === 'failed').map(({ node }) => node);
  if (failed.length > 0) return `${failed.slice(0, 3).join(', ')}${failed.length > 3 ? ', …' : ''} failed`;
  const { deadlineAt, policy, status } = state;
  if (deadlineAt === null || at < deadlineAt || status === 'paused' || isAwaitingTurn(state))
    return undefined;
  const late = `It took longer than ${Math.round((policy.deadlineMs ?? 0) / 1000)} s (rollout.deadline)`;
  return [late, waitsOf(state)].filter((text) => text !== '').join('. ');
}

/** What the rollout is waiting for; empty: nothing yet. */
function waitsOf({ waits, status, nodes }: RolloutState): string {
  if (waits !== '') return waits;
  if (status === 'awaiting-promotion') return "The canary wasn't promoted";
  const changing = nodes.filter((node) => node.status === 'offered');
  return changing.length === 0 ? '' : `It was waiting for ${nodeNames(changing)}`;
}

/**
 * Ends a failed rollout without undoing it. Only failed nodes return to their previous revision; nodes in
 * progress finish.
 */
function stop(state: RolloutState, cause: string, { at, nodes: observed }: Observation): Advance {
  const failed = state.nodes.filter(({ status }) => status === 'failed');
  const targets = failed.map((node) => previousTarget(node, observed.get(node.node)));
  const nodes = withoutTurn(state.nodes);
  return { state: { ...state, status: 'failed', endedAt: at, cause, waits: '', nodes }, targets };
}

/** Updates each node from its observation. Returns the same state if nothing changed. */
function judgeNodes(state: RolloutState, observation: Observation, targets: TargetChange[]): RolloutState {
  let changed = false;
  const nodes = state.nodes.map((node) => {
    const seen = observation.nodes.get(node.node);
    const next =
      seen === undefined ? node : withUpgradeNeed(judge(node, seen, state, observation, targets), seen);
    changed ||= next !== node;
    return next;
  });
  return changed ? { ...state, nodes } : state;
}

/** Returns the same node if nothing changed. */
function withUpgradeNeed(node: RolloutNode, seen: ObservedNode): RolloutNode {
  const needsUpgrade = isWaiting(node) || node.status === 'undoing' ? seen.needsUpgrade : undefined;
  if (needsUpgrade === node.needsUpgrade) return node;
  const { needsUpgrade: _, ...rest } = node;
  return needsUpgrade ? { ...rest, needsUpgrade } : rest;
}

function judge(
  node: RolloutNode,
  seen: ObservedNode,
  state: RolloutState,
  { at, verdicts }: Observation,
  targets: TargetChange[],
): RolloutNode {
  const verdict = verdicts?.nodes.get(node.node);
  const refusal = refusalOf(verdict, node, state);
  if (node.status === 'succeeded' && refusal !== null)
    return { ...node, status: 'failed', endedAt: at, failure: refusal };
  if ((node.status !== 'offered' && !isWaiting(node)) || verdict === 'watch') return node;
  const { revision } = state;
  const needsNothing = node.batch === 0 && seen.presence === 'connected' && !isTouched(seen);
  if ((needsNothing || runs(seen, seen.hash)) && refusal === null) {
    targets.push({ node: node.node, revision, good: revision, attempt: seen.attempt, undo: false });
    return { ...node, ...verdict, status: 'succeeded', endedAt: at };
  }
  const hasEnded = isRolloutEnded(state.status);
  if (node.status === 'offered' || (hasEnded && node.status === 'offline')) {
    const known = keepRetrying(withExtraTime(node, seen, at), seen, {
      at,
      nodeDeadlineMs: state.policy.nodeDeadlineMs,
    });
    const failure = refusal ?? failureOf(known, seen, state, at);
    if (failure === null) return known;
    // During a rollout, a failure has consequences for all nodes, which are decided later. A node that
    // reconnects after a successful rollout and fails keeps its target, because the other nodes run it.
    const late = hasEnded && state.status === 'succeeded';
    if (late || (!hasEnded && state.status !== 'undoing')) {
      return { ...node, status: 'failed', endedAt: at, failure };
    }
    const back = previousTarget(node, seen);
    targets.push(back);
    const deadlineAt = at + state.policy.nodeDeadlineMs;
    return { ...node, status: 'failed', attempt: back.attempt, deadlineAt, endedAt: at, failure };
  }
  if (hasEnded) return node;
  // A rollout that waits for a person keeps its nodes through their upgrade. It would end if it skipped them all.
  const skips = state.status === 'running' ? isSkipped(seen) : seen.presence === 'offline';
  if (node.status === 'pending' && skips) return { ...node, status: 'offline' };
  if (node.status === 'offline' && !isSkipped(seen)) return { ...node, status: 'pending' };
  return node;
}

function refusalOf(
  verdict: NodeVerdict | undefined,
  node: RolloutNode,
  state: RolloutState,
): RolloutNode['failure'] {
  return typeof verdict === 'object' && 'failure' in verdict
    ? refusalAfterTask(verdict.failure, node, state)
    : null;
}

function failureOf(
  node: RolloutNode,
  seen: ObservedNode,
  { revision, policy }: RolloutState,
  at: number,
): RolloutNode['failure'] {
  const failure = failureAt(node, seen, seen.hash, revision);
  if (failure !== null) return failure;
  if (node.status === 'offered' && seen.needsUpgrade && seen.settled) {
    const text = coded('upgrade-needed', { side: seen.needsUpgrade });
    return { service: '', step: 'offer', ...text, output: '', undone: true };
  }
  if (node.deadlineAt === null || at < node.deadlineAt) return null;
  return deadlineFailure(seen, policy.nodeDeadlineMs, node);
}
