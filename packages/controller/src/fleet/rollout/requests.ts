import {
  type ErrorReason,
  isRolloutEnded,
  type RolloutRequestView,
  ShoalError,
  utcTime,
} from '@shoal/common';
import { brokeOldRelease } from '@shoal/common/words';
import type { TargetChange } from '../nodes/targets.js';
import { canAccept, withTaskRules } from './after-task.js';
import { nextTarget } from './offer-next.js';
import type { Advance, Observation, RolloutNode, RolloutState } from './state.js';
import { afterPause, withoutTurn, withTurn } from './state.js';
import { beginUndo, previousTarget } from './undo.js';

/** An operator's request to a rollout. */
export interface OperatorRequest extends RolloutRequestView {
  /** With `abort`: don't undo changes. */
  readonly keep: boolean;
  /** With `retry`: accept a refused version. Default: false. */
  readonly accept?: boolean;
}

const done: Readonly<Record<RolloutRequestView['what'], string>> = {
  pause: 'paused',
  resume: 'resumed',
  promote: 'promoted',
  retry: 'retried',
  abort: 'aborted',
};

/** The state of a rollout, to follow its name. */
export const states: Readonly<Record<RolloutState['status'], string>> = {
  running: 'is running',
  paused: 'is paused',
  'awaiting-promotion': 'is waiting for promotion',
  undoing: 'is being undone',
  succeeded: 'has succeeded',
  failed: 'has failed',
  aborted: 'was aborted',
  superseded: 'was superseded by a newer revision',
};

/** The last request to the rollout: `anna paused it at 2026-11-21 10:00 UTC`. */
export function requestWords({ what, by, at }: RolloutRequestView): string {
  return `${by} ${done[what]} it at ${utcTime(at)}`;
}

/** The hint for work that is refused until this rollout has ended. */
export function waitHint({ status, revision }: RolloutState): string {
  return status === 'paused' || status === 'awaiting-promotion'
    ? `It ${states[status]}. Finish or abort it first: shoal rollout show --revision ${revision}`
    : `Wait for it: shoal rollout watch --revision ${revision}`;
}

/** The command that returns what a rollout owns to a revision. It names the services, because others may have changed since. */
export function restoreCommand(
  { from, migrated = [], services, settings }: RolloutState,
  revision: number,
): string {
  const flags = [
    ...services.map((name) => `--service ${name}`),
    ...(settings ? ['--settings'] : []),
    ...(revision === from && migrated.length > 0 ? ['--past-migrations'] : []),
  ];
  return ['shoal revision restore', revision, ...flags].join(' ');
}

function refuse(state: RolloutState, cause: ErrorReason, why: string, hint: string): ShoalError {
  const { revision, status, request } = state;
  const who = request === null ? '' : ` (${requestWords(request)})`;
  return new ShoalError(cause, `The rollout of revision ${revision} ${states[status]}${who}: ${why}`, {
    hint,
  });
}

/**
 * Applies an operator's request to the rollout.
 *
 * @throws ShoalError `failed_precondition` if it isn't possible in the current state, naming who caused that
 * state
 */
export function applyRequest(
  before: RolloutState,
  { what, by, at, keep, accept }: OperatorRequest,
  observation: Observation,
): Advance {
  const state = { ...withTurn(before, '', at), request: { what, by, at } };
  switch (what) {
    case 'pause':
      return { state: pause(before, state, at), targets: [] };
    case 'resume':
      return { state: resume(before, state, at), targets: [] };
    case 'promote':
      return { state: promote(before, state, observation), targets: [] };
    case 'retry':
      return withTaskRules(retry(before, accept ? accepted(before, state) : state, observation));
    case 'abort':
      return keep ? { state: endAsIs(before, state, at), targets: [] } : abort(before, state, observation);
  }
}

function pause(before: RolloutState, state: RolloutState, at: number): RolloutState {
  if (before.status !== 'running' && before.status !== 'awaiting-promotion') {
    throw refuse(
      before,
      'rollout-not-running',
      'there is nothing to pause',
      `Show it: shoal rollout show --revision ${before.revision}`,
    );
  }
  return { ...state, status: 'paused', pausedAt: at, canaryAt: null, waits: '' };
}

function resume(before: RolloutState, state: RolloutState, at: number): RolloutState {
  if (before.status !== 'paused')
    throw refuse(
      before,
      'rollout-not-paused',
      "it isn't paused",
      `Show it: shoal rollout show --revision ${before.revision}`,
    );
  return { ...afterPause(state, at), status: 'running' };
}

function promote(before: RolloutState, state: RolloutState, { verdicts }: Observation): RolloutState {
  if (before.status !== 'awaiting-promotion') {
    const hint =
      before.status === 'paused'
        ? `Resume it first: shoal rollout resume --revision ${before.revision}`
        : `Show it: shoal rollout show --revision ${before.revision}`;
    throw refuse(before, 'rollout-not-awaiting-promotion', "it isn't waiting for promotion", hint);
  }
  if (verdicts?.doubt !== undefined && !before.policy.isAccepted) {
    const { node, service } = verdicts.doubt;
    const hint = `Wait until it recovers, or undo it: shoal rollout abort --revision ${before.revision}`;
    throw refuse(before, 'rollout-canary-bad', `${service} on ${node} answers worse than before`, hint);
  }
  return { ...state, status: 'running', promoted: true, waits: '' };
}

function accepted(before: RolloutState, state: RolloutState): RolloutState {
  if (brokeOldRelease(before)) return { ...state, policy: { ...state.policy, breaksOldRelease: true } };
  if (canAccept(before)) return { ...state, policy: { ...state.policy, isAccepted: true, watchMs: 0 } };
  throw refuse(
    before,
    'rollout-nothing-to-accept',
    'no version was refused for its answers after its task had run, and no migration for breaking the old release',
    `Show it: shoal rollout show --revision ${before.revision}`,
  );
}

function retry(before: RolloutState, state: RolloutState, observation: Observation): Advance {
  if (before.status === 'succeeded') return retryLate(before, state, observation);
  if (before.status !== 'failed' && before.status !== 'aborted') {
    const retried = retryNow(before, observation);
    if (retried.targets.length > 0) return { ...retried, state: { ...state, nodes: retried.state.nodes } };
    throw refuse(
      before,
      'rollout-nothing-to-retry',
      'there is nothing to retry yet',
      `Show it: shoal rollout show --revision ${before.revision}`,
    );
  }
  const { at } = observation;
  const nodes = before.nodes.map((node): RolloutNode => {
    if (node.status === 'succeeded' || node.status === 'offered') return node;
    const { evidence: _, ...rest } = node;
    return {
      ...rest,
      status: 'pending',
      startedAt: null,
      deadlineAt: null,
      endedAt: null,
      failure: null,
    };
  });
  const { deadlineMs } = before.policy;
  const deadlineAt = deadlineMs === null ? null : at + deadlineMs;
  const restarted = { status: 'running' as const, endedAt: null, deadlineAt, canaryAt: null, cause: '' };
  return {
    state: { ...state, ...restarted, undone: false, waits: '', ending: 'failed', nodes },
    targets: [],
  };
}

/** Makes nodes that are waiting before a retry try again now. */
function retryNow(before: RolloutState, { at, nodes: observed }: Observation): Advance {
  const targets: TargetChange[] = [];
  const nodes = before.nodes.map((node): RolloutNode => {
    const seen = observed.get(node.node);
    const isUndoing = node.status === 'undoing';
    if (seen?.retry === undefined || !(isUndoing || node.status === 'offered')) return node;
    const attempt = seen.attempt + 1;
    targets.push(isUndoing ? previousTarget(node, seen) : nextTarget(node, before.revision, attempt));
    return { ...node, attempt, deadlineAt: at + before.policy.nodeDeadlineMs };
  });
  return { state: { ...before, nodes }, targets };
}

/**
 * Retries nodes that reconnected after a successful rollout and failed. The rollout itself stays successful.
 */
function retryLate(before: RolloutState, state: RolloutState, { at, nodes: observed }: Observation): Advance {
  const targets: TargetChange[] = [];
  const nodes = before.nodes.map((node): RolloutNode => {
    const isRetrying = node.status === 'offered' && observed.get(node.node)?.retry !== undefined;
    if (node.status !== 'failed' && !isRetrying) return node;
    const attempt = (observed.get(node.node)?.attempt ?? node.attempt) + 1;
    targets.push(nextTarget(node, before.revision, attempt));
    const deadlineAt = at + before.policy.nodeDeadlineMs;
    return { ...node, status: 'offered', attempt, startedAt: at, deadlineAt, endedAt: null, failure: null };
  });
  if (targets.length === 0)
    throw refuse(before, 'rollout-nothing-to-retry', 'no node failed', 'Show the nodes: shoal node ls');
  return { state: { ...state, nodes }, targets };
}

function abort(before: RolloutState, state: RolloutState, observation: Observation): Advance {
  const again = 'To return to an earlier revision: shoal revision restore NUMBER';
  if (before.status === 'undoing') {
    throw refuse(
      before,
      'rollout-already-undoing',
      'its changes are already being undone',
      `To keep the remaining changes: shoal rollout abort --keep --revision ${before.revision}`,
    );
  }
  if (before.status === 'succeeded' || before.status === 'superseded') {
    throw refuse(before, 'rollout-nothing-to-abort', 'there is nothing to abort', again);
  }
  const isEnded = isRolloutEnded(before.status);
  if (before.migrated?.length)
    throw refuse(
      before,
      'rollout-after-task',
      `a task of ${before.migrated.join(', ')} has begun to run, and the old version may not work after it`,
      `${isEnded ? '' : 'To stop here: shoal rollout abort --keep. '}If you are sure that it works: ${restoreCommand(before, before.from)}`,
    );
  if (isEnded && before.undone)
    throw refuse(
      before,
      'rollout-already-undone',
      'its changes are already undone',
      'Show the nodes: shoal node ls',
    );
  const ending = isEnded ? (before.status as RolloutState['ending']) : 'aborted';
  return beginUndo(state, ending, before.cause, observation);
}

/**
 * Ends the rollout without undoing more. Nodes waiting to be undone keep the revision; nodes in progress
 * finish.
 */
function endAsIs(before: RolloutState, state: RolloutState, at: number): RolloutState {
  if (isRolloutEnded(before.status))
    throw refuse(
      before,
      'rollout-ended',
      'it has ended',
      `Show it: shoal rollout show --revision ${before.revision}`,
    );
  const nodes = withoutTurn(before.nodes).map((node): RolloutNode => {
    if (node.status !== 'undoing' || node.deadlineAt !== null) return node;
    return { ...node, status: 'succeeded', endedAt: at };
  });
  return { ...state, status: 'aborted', endedAt: at, undone: false, waits: '', pausedAt: null, nodes };
}
