import {
  formatAddress,
  type ListedNode,
  type MemberView,
  type NodeListChange,
  normalHost,
  parseAddress,
} from '@shoal/common';

/** The controller's list of nodes, by name. The functions here change nothing while there is none. */
export type EnrolledNodes = ReadonlyMap<string, ListedNode>;

/** A node keeps its address if the controller doesn't know one, as after a restore. */
export function withChange(
  before: EnrolledNodes | undefined,
  { base, nodes }: NodeListChange,
): EnrolledNodes {
  const after = new Map(base === '' ? [] : before);
  for (const [name, node] of Object.entries(nodes)) {
    if (node === null) after.delete(name);
    else after.set(name, node.host ? node : { host: '', ...before?.get(name), site: node.site });
  }
  return after;
}

/** The gossip members that are listed at their address. They get the listed site, whatever their tag says. */
export function enrolledMembers(
  members: readonly MemberView[],
  list: EnrolledNodes | undefined,
): readonly MemberView[] {
  if (list === undefined) return members;
  return members.flatMap((member) => {
    const node = list.get(member.name);
    return node?.host === normalHost(parseAddress(member.address, 0).host) ? withSite(member, node.site) : [];
  });
}

/**
 * The remembered members that are listed, each at its listed address. So a node stays in its pools if the list has
 * its new address before the gossip does.
 */
export function stillEnrolled<T extends MemberView>(
  known: readonly T[],
  list: EnrolledNodes | undefined,
): readonly T[] {
  if (list === undefined) return known;
  return known.flatMap((member) => {
    const node = list.get(member.name);
    if (!node?.host) return [];
    const { host, port } = parseAddress(member.address, 0);
    const address =
      normalHost(host) === node.host ? member.address : formatAddress({ host: node.host, port });
    return withSite({ ...member, address }, node.site);
  });
}

function withSite<T extends MemberView>(member: T, site: string): T {
  return member.tags['site'] === site ? member : { ...member, tags: { ...member.tags, site } };
}
