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
  readonly nodes: Pick<Nodes, 'connection' | 'places' | 'view'>;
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
export function rolloutGate(state: RolloutState, turn: GatedNode, sources: GateSources): GatePolicy {
  const { policy, services: owned } = state;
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
      .map((one) => ({
        ...one,
        drains: one.drains && mayDrain,
        ...(mayStartUnserved(one.service, state, turn, sources) && {
          paths: one.paths.map((path) => ({ ...path, pending: true })),
        }),
      })),
  };
}

/**
 * Whether a service is new on the node, and needn't serve anything yet: it is restored or replaces a lost instance, or
 * the rollout has still to change a service that it uses. Nodes that need each other take turns, so it couldn't wait.
 */
function mayStartUnserved(
  service: string,
  state: RolloutState,
  { node, services }: GatedNode,
  { topology, nodes }: GateSources,
): boolean {
  const used = topology
    .references(service)
    .filter((name) => name !== service && state.services.includes(name));
  const isToCome = (name: string): boolean => {
    const hosts = new Set(topology.nodesOf(name, nodes.places()).map((place) => place.name));
    return (
      services.indexOf(name) > services.indexOf(service) ||
      state.nodes.some(
        (one) => one.node !== node && hosts.has(one.node) && ['pending', 'offered'].includes(one.status),
      )
    );
  };
  if (!state.policy.isUrgent && !used.some(isToCome)) return false;
  return !nodes.view(node).services.some((one) => one.service === service);
}
