import {
  type Disruption,
  drainingOfTags,
  type Instance,
  type ManifestService,
  type MemberView,
  quorumOf,
  servicesOfTags,
} from '@shoal/common';

/** What a node knows about a service's other nodes. */
export interface GossipView {
  readonly service: string;
  /** This node's name. */
  readonly node: string;
  /** The living members. */
  readonly members: readonly Pick<MemberView, 'name' | 'tags'>[];
  /** The service in the manifest. */
  readonly definition?: Pick<ManifestService, 'quorum' | 'voters' | 'peers' | 'health'> | undefined;
  /** Nodes that count as down while they aren't members. With a quorum, those are the peers. Default: none. */
  readonly expected?: readonly string[] | undefined;
}

/**
 * The question for the disruption policy, from the gossip. Tags don't show whether another node drains for a restart or for
 * an operator, so `drain` says what to assume.
 */
export function disruptionOf(
  { service, node, members, definition, expected }: GossipView,
  drain: 'changing' | 'drained',
): Disruption {
  const instances = members.flatMap(({ name, tags }): Instance[] => {
    const services = servicesOfTags(tags);
    if (!Object.hasOwn(services, service)) return [];
    const isDraining = drainingOfTags(tags).includes(service);
    if (isDraining && drain === 'changing' && name !== node) return [{ node: name, state: drain }];
    const state = isDraining ? 'drained' : 'serving';
    return [{ node: name, state: services[service] === 'unhealthy' ? 'down' : state }];
  });
  const quorum = definition && quorumOf(definition);
  const alive = new Set([node, ...members.map(({ name }) => name)]);
  const lost = ((quorum && definition?.peers) ?? expected ?? []).filter((name) => !alive.has(name));
  return {
    service,
    quorum,
    voters: definition?.voters,
    takesTurns: true,
    own: instances.find((one) => one.node === node) ?? { node, state: 'serving' },
    others: [
      ...instances.filter((one) => one.node !== node),
      ...lost.map((name): Instance => ({ node: name, state: 'down' })),
    ],
  };
}

/** How many nodes come before this one, if nobody coordinates them. */
export function rankOf({ own, others }: Disruption): number {
  return others.filter(({ node }) => node < own.node).length;
}

/** Delay for each of those nodes, in milliseconds: enough for the previous one to announce its drain. */
export const turnMs: number = 5000;
