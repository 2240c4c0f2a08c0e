import { listed } from '../../base/text/listed.js';
import type { Quorum } from '../blueprint/blueprint.js';
import type { ManifestService } from '../manifest/manifest.js';

/** A service on one node. `drained`: it runs, but gets no requests. `changing`: it is being interrupted, and should return. */
export interface Instance {
  readonly node: string;
  readonly state: 'serving' | 'drained' | 'changing' | 'down';
  readonly isPrimary?: boolean;
}

/** The wish to interrupt a service on one node. */
export interface Disruption {
  readonly service: string;
  readonly own: Instance;
  readonly others: readonly Instance[];
  /** Its nodes share state, or nobody limits how many of them change at once. */
  readonly takesTurns?: boolean;
  readonly quorum?: Quorum | undefined;
  /** Nodes that count for the quorum, but can't serve or take over. Default: none. */
  readonly voters?: readonly string[] | undefined;
  /** Requests may fail meanwhile. That doesn't lift the turns or the quorum. */
  readonly allowsDowntime?: boolean;
}

/** Why a disruption must wait. */
export interface Obstacle {
  readonly guard: 'turn' | 'quorum' | 'hand-over' | 'last-instance';
  /** A clause about the node: `it is the last healthy node of web (web2 is down)`. */
  readonly text: string;
}

/**
 * The disruption policy, for everything that restarts a service or its host. Undefined: it may be interrupted now. A guard
 * that the service could never meet, such as a second instance where there is only one, doesn't apply.
 */
export function disruptionObstacle({
  service,
  own,
  others,
  takesTurns,
  quorum,
  voters = [],
  allowsDowntime,
}: Disruption): Obstacle | undefined {
  const out = others.filter(({ state }) => state !== 'serving');
  const obstacle = (guard: Obstacle['guard'], text: string): Obstacle => {
    const reasons = out.map(({ node, state }) => `${node} is ${state}`);
    return { guard, text: `${text} (${listed(reasons, 3)})` };
  };
  if (takesTurns && out.some(({ state }) => state === 'changing'))
    return obstacle('turn', `the nodes of ${service} take turns`);
  // It costs nothing, and may be the repair.
  if (own.state === 'down' || out.length === 0) return undefined;
  const needed = quorumSize(quorum, others.length + 1);
  const running = others.filter(({ state }) => state === 'serving' || state === 'drained').length;
  if (running < needed && needed <= others.length)
    return obstacle('quorum', `${service} needs ${needed} of its ${others.length + 1} nodes`);
  const hasSubstitute = others.some(({ node, state }) => state === 'serving' && !voters.includes(node));
  if (allowsDowntime || hasSubstitute || voters.includes(own.node)) return undefined;
  if (own.isPrimary)
    return obstacle('hand-over', `it is the primary of ${service}, and no node can take over`);
  return own.state === 'serving'
    ? obstacle('last-instance', `it is the last healthy node of ${service}`)
    : undefined;
}

/** The quorum of a service. Peers that have a primary need a majority to elect it, unless their blueprint says otherwise. */
export function quorumOf({
  quorum,
  peers,
  health,
}: Pick<ManifestService, 'quorum' | 'peers' | 'health'>): Quorum | undefined {
  return quorum ?? (peers !== undefined && health?.primary !== undefined ? 'majority' : undefined);
}

/** How many of that many nodes must run. */
export function quorumSize(quorum: Quorum | undefined, nodes: number): number {
  if (quorum === undefined) return 0;
  return quorum === 'majority' ? Math.floor(nodes / 2) + 1 : Math.ceil(nodes / 2);
}
