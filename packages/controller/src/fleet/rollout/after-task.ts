import type { FailureView } from '@shoal/common';
import type { TargetChange } from '../nodes/targets.js';
import type { Advance, RolloutNode, RolloutState } from './state.js';

/** Tells nodes which services can't be rolled back and why they failed, or that an operator has accepted the revision. */
export function withTaskRules({ state, targets }: Advance): Advance {
  const { migrated: keepOut = [], policy, revision } = state;
  if (keepOut.length === 0 || targets.length === 0) return { state, targets };
  const failures = new Map(state.nodes.map(({ node, failure }) => [node, failure]));
  const complete = (target: TargetChange): TargetChange => {
    if (!target.undo) return policy.isAccepted ? { ...target, isAccepted: true } : target;
    const failure = failures.get(target.node);
    if (!failure) return { ...target, keepOut };
    const { service, step, message } = failure;
    return { ...target, keepOut, refusal: { revision, service, step, message } };
  };
  return { state, targets: targets.map(complete) };
}

/** The controller's refusal of a node that runs the revision. If it has a migrated service, it won't be rolled back. */
export function refusalAfterTask(
  failure: FailureView,
  { previous }: RolloutNode,
  { migrated = [], from }: RolloutState,
): FailureView {
  const services = [failure.service, ...(failure.lastingSteps ?? []).map((step) => step.split('/')[0])];
  const isKept = previous <= from && migrated.some((name) => services.includes(name));
  return isKept ? { ...failure, undone: false } : failure;
}

/** Whether a healthy version was refused for its answers, and can't be rolled back. */
export function canAccept({ status, migrated = [], nodes }: RolloutState): boolean {
  const isRefused = ({ failure }: RolloutNode): boolean =>
    failure !== null && migrated.includes(failure.service) && ['rehearsal', 'gate'].includes(failure.step);
  return (status === 'failed' || status === 'aborted') && nodes.some(isRefused);
}
