import {
  formatAddress,
  type Logger,
  type MemberView,
  parseAddress,
  runsOn,
  servicesOfTags,
} from '@shoal/common';
import type { AgentParts } from './agent-parts.js';
import { chosenNode } from './converge/render/with-addresses.js';
import { taskNode } from './converge/tasks/turns.js';
import type { AgentConfig } from './host/config.js';
import { askMember } from './membership/ask-member.js';
import { hasNoLease } from './membership/kept-members.js';
import { RecentMembers } from './membership/recent-members.js';
import { gossipKeysOf } from './trust/enrol/stored-identity.js';

type Parts = Pick<AgentParts, 'node' | 'identity' | 'lease' | 'membership' | 'converger'>;

/** Lets addresses and scheduled tasks follow failovers while nodes have no lease. */
export function followMembers(parts: Parts, { gossip }: AgentConfig, logger: Logger): RecentMembers {
  const { node, identity, lease, membership, converger } = parts;
  const isOutside = (member?: MemberView): boolean =>
    identity.current !== undefined &&
    member?.name !== node.name &&
    (lease.demands.pools === 'frozen' || (member !== undefined && hasNoLease(member)));
  const recent: RecentMembers = new RecentMembers({
    pool: () => membership.pool.nodes(),
    isOutside,
    wanted: () => wantedNodes(parts, recent.of(membership.pool.nodes())),
    ask: (place) => {
      const { enrolled } = identity;
      return askMember(place, {
        clusterId: enrolled.clusterId,
        keys: gossipKeysOf(enrolled),
        listen: gossip.listen,
      });
    },
    changed: () => converger.factsChanged(),
    logger,
  });
  return recent;
}

/** Each node that may become a primary, and the present choice for other addresses and for tasks. */
function wantedNodes(
  { membership, converger }: Parts,
  members: readonly MemberView[],
): Pick<MemberView, 'name' | 'address'>[] {
  const { manifest, services, pools = {} } = converger.inForce();
  const addresses = manifest?.services.flatMap((service) => service.addresses ?? []) ?? [];
  const primaries = addresses.filter(({ primary }) => primary);
  const chosen = new Set([
    ...addresses.map(({ service }) => chosenNode(service, pools)),
    ...services.flatMap(({ name: service, tasks = [] }) =>
      tasks
        .filter(({ scheduledOn }) => scheduledOn === 'one')
        .map(({ name: task }) => taskNode({ service, task }, members)),
    ),
  ]);
  const known = members.filter(
    ({ name, tags }) =>
      chosen.has(name) || primaries.some(({ service }) => Object.hasOwn(servicesOfTags(tags), service)),
  );
  // A node that was down when the pool froze isn't in it. Nodes usually have the same gossip port.
  const { port } = parseAddress(membership.address, 0);
  const missing = [...(membership.pool.nodeList.nodes ?? [])]
    .filter(
      ([name, { site, host }]) => host !== '' && primaries.some((address) => runsOn(address, { name, site })),
    )
    .filter(([name]) => members.every((member) => member.name !== name))
    .map(([name, { host }]) => ({ name, address: formatAddress({ host, port }) }));
  return [...known, ...missing];
}
