import {
  defaultNodeDeadline,
  type GatePolicy,
  gateDefaults,
  parseDuration,
  type RolloutPolicy,
} from '@shoal/common';
import type { TargetChange } from './targets.js';

/** Longest time that an offer can contain, ms: 49.7 days. */
const longestObservation = 2 ** 32 - 1;

/**
 * How long the traffic of changed services is observed on a node, in ms; 0: not at all. `batch`: its batch in the
 * rollout; undefined: it gets the revision outside of one, for example because it has just joined.
 */
export function observationMs({ gate, nodeDeadline }: RolloutPolicy, batch: number = 1): number {
  if (gate?.observe !== undefined) return Math.min(parseDuration(gate.observe), longestObservation);
  const { firstObserveMs, laterObserveMs, observedBatches } = gateDefaults;
  if (batch > observedBatches && gate?.unverified !== 'fail') return 0;
  const usual = batch === 1 ? firstObserveMs : laterObserveMs;
  // Several services may be observed one after another, each up to twice as long.
  return Math.min(usual, Math.round(parseDuration(nodeDeadline ?? defaultNodeDeadline) / 10));
}

/** The controller's settings of these names in `apply`. Default: `warn`. */
export type Strictness = Readonly<Partial<Record<'changedAnswers' | 'brokenAnswers', 'stop' | 'warn'>>>;

/**
 * The gate for a rollout, for a node that catches up, and for maintenance. The agent fills in missing values.
 * `batch`: see `observationMs`.
 */
export function gateOf(policy: RolloutPolicy, strictness: Strictness, batch?: number): GatePolicy {
  const { accept = [], observe, maxErrorRateIncrease, maxLatencyIncrease, minRequests } = policy.gate ?? {};
  return {
    ...strictness,
    keepsAvailable: policy.strategy !== 'all-at-once',
    accepted: [...accept],
    observeMs: observationMs(policy, batch),
    ...(observe === undefined ? { adapts: true } : {}),
    ...(maxErrorRateIncrease === undefined ? {} : { maxErrorRateIncrease }),
    ...(maxLatencyIncrease === undefined ? {} : { maxLatencyIncrease }),
    ...(minRequests === undefined ? {} : { minRequests }),
  };
}

/**
 * The gate of a node's offer. A rollback and an accepted revision aren't judged by their traffic, but only a rollback may
 * restart the last healthy instance.
 */
export function offeredGate(target: Partial<TargetChange>, usual: () => GatePolicy): GatePolicy {
  const { undo, isAccepted, keepOut, refusal } = target;
  if (undo) return { observeMs: 0, ...(keepOut && { keepOut: [...keepOut] }), ...(refusal && { refusal }) };
  return isAccepted ? { observeMs: 0, keepsAvailable: usual().keepsAvailable ?? false } : usual();
}

/** `observe: 0s` turns off all that needs requests: the gate, rehearsals and the watch. */
export function isGateOff({ gate }: RolloutPolicy = {}): boolean {
  return gate?.observe !== undefined && parseDuration(gate.observe) === 0;
}
