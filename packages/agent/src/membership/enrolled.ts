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
    else
      after.set(
        name,
        node.host
          ? node
          : { host: '', ...before?.get(name), site: node.site, ...(node.labels && { labels: node.labels }) },
      );
  }
  return after;
}

/** The gossip members that are listed at their address. They get the listed site and labels, whatever their tags say. */
export function enrolledMembers(
  members: readonly MemberView[],
  list: EnrolledNodes | undefined,
): readonly MemberView[] {
  if (list === undefined) return members;
  return members.flatMap((member) => {
    const node = list.get(member.name);
    return node?.host === normalHost(parseAddress(member.address, 0).host) ? asListed(member, node) : [];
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
    return asListed({ ...member, address }, node);
  });
}

function asListed<T extends MemberView>(member: T, { site, labels: list }: ListedNode): T {
  const labels = list?.join();
  if (member.tags['site'] === site && member.tags['labels'] === labels) return member;
  const { labels: _, ...tags } = member.tags;
  return { ...member, tags: { ...tags, site, ...(labels && { labels }) } };
}
