import {
  type ChangedBalancer,
  type EarlierRequests,
  type GatePolicy,
  intendedAnswers,
  type Rehearsal__Output,
  rolloutSettings,
} from '@shoal/common';
import { gateOf, type Strictness } from '../../fleet/nodes/gate.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { RolloutState } from '../../fleet/rollout/state.js';
import type { Topology } from './topology.js';

/** What is known about a rollout's change before its first offer. */
export interface GateSources {
  readonly nodes: Pick<Nodes, 'connection'>;
  readonly topology: Topology;
  readonly rehearsals: readonly Rehearsal__Output[];
  /** Where access rules and maintenance pages differ from those in the traffic that is compared with. */
  readonly intended: readonly ChangedBalancer[];
  readonly strictness: Strictness;
}

/** A node whose turn has come. */
export interface GatedNode {
  readonly node: string;
  readonly batch: number | undefined;
  readonly services: readonly string[];
  /** The requests that have passed on the nodes before it. */
  readonly earlier: () => EarlierRequests[];
}

/** The gate for a rollout's offer to a node. */
export function rolloutGate(
  { policy, services: owned }: RolloutState,
  turn: GatedNode,
  sources: GateSources,
): GatePolicy {
  const { node, batch, services } = turn;
  const { topology, rehearsals, strictness } = sources;
  if (policy.isUndo) return { observeMs: 0 };
  const intended = sources.intended.filter((balancer) => balancer.nodes.includes(node));
  const gate = gateOf(rolloutSettings(topology.content.spec, owned), strictness, batch);
  const mayDrain = gate.observeMs !== 0 && policy.strategy !== 'all-at-once';
  const earlier = gate.adapts && mayDrain && services.length > 0 ? turn.earlier() : [];
  return {
    ...gate,
    ...(earlier.length > 0 && { earlier }),
    keepsAvailable: policy.strategy !== 'all-at-once',
    accepted: [...(gate.accepted ?? []), ...(policy.accept ?? [])],
    intended: intended.map(intendedAnswers),
    pooled: services.filter((service) => topology.httpPools(service).length > 0),
    rehearsals: rehearsals
      .filter(({ service }) => services.includes(service))
      .map((one) => ({ ...one, drains: one.drains && mayDrain })),
  };
}
