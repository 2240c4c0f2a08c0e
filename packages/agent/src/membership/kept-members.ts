import { type MemberView, parseLeaseTag, servicesOfTags } from '@shoal/common';

/**
 * Nodes that probably still serve although the gossip doesn't show them as alive: they left it for lack of a
 * lease, or are on their way back. `living`: the nodes that are alive; `known`: those in the last pool;
 * `members`: all members in the gossip.
 */
export function keptMembers(
  living: readonly MemberView[],
  known: readonly MemberView[],
  members: readonly MemberView[],
): MemberView[] {
  const inGossip = new Set(members.map(({ name }) => name));
  const alive = new Set(living.map(({ name }) => name));
  const missing = known.filter(({ name }) => !inGossip.has(name));
  const left = members.filter((member) => member.state === 'left' && hasNoLease(member));
  return [...missing, ...left]
    .filter(({ name }) => !alive.has(name))
    .map((member) => ({ ...member, state: 'alive' as const }));
}

/**
 * The kept members that a node with a valid lease uses. These are nodes without a lease that run a service of
 * which more nodes left than are alive: the remaining ones might not be able to handle all requests.
 */
export function neededMembers(
  living: readonly MemberView[],
  known: readonly MemberView[],
  members: readonly MemberView[],
): MemberView[] {
  const gone = keptMembers(living, known, members).filter(hasNoLease);
  const alive = countRunning(living);
  const left = countRunning(gone);
  return gone.filter((member) =>
    usableServices(member).some((service) => (alive.get(service) ?? 0) < (left.get(service) ?? 0)),
  );
}

/** The number of nodes that run each service, without unhealthy ones. */
function countRunning(members: readonly MemberView[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const service of members.flatMap(usableServices)) counts.set(service, (counts.get(service) ?? 0) + 1);
  return counts;
}

function usableServices({ tags }: MemberView): string[] {
  const services = Object.entries(servicesOfTags(tags));
  return services.filter(([, health]) => health !== 'unhealthy').map(([service]) => service);
}

/** Whether a member has left the gossip for lack of a lease, or is about to. */
export function hasNoLease({ tags }: MemberView): boolean {
  const lease = parseLeaseTag(tags['lease'])?.state;
  return lease === 'expired' || lease === 'degraded';
}
