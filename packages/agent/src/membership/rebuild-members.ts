import {
  formatAddress,
  type ListedNode,
  type MemberView,
  normalHost,
  parseAddress,
  placeOfTags,
} from '@shoal/common';
import type { EnrolledNodes } from './enrolled.js';
import type { KnownMembers } from './known-members.js';

const mostPeers = 32;

/** Replaces lost members with those in this node's pools, and the other listed nodes at this node's gossip port. */
export function rebuildMembers(
  pooled: readonly MemberView[],
  list: EnrolledNodes | undefined,
  port: number,
): KnownMembers {
  const listed = [...(list ?? [])]
    .filter(([, { host }]) => host !== '')
    .map(([name, { site, host }]): MemberView => {
      const address = formatAddress({ host, port });
      return { name, address, state: 'alive', tags: { role: 'agent', site }, incarnation: 0, since: 0 };
    });
  const members = [...new Map([...listed, ...pooled].map((member) => [member.name, member])).values()];
  const peers = [...new Set([...pooled, ...listed].map(({ address }) => address))].slice(0, mostPeers);
  return { peers, incarnation: 0, members };
}

/** Replaces a lost list with the nodes that it had admitted. Without any list, pools would take every member. */
export function rebuildNodeList(
  members: readonly MemberView[],
  proxies: readonly (ListedNode & { readonly name: string })[],
): EnrolledNodes {
  const places = members.map(({ name, address, tags }) => ({
    name,
    ...placeOfTags(tags),
    host: parseAddress(address, 0).host,
  }));
  return new Map(
    [...proxies, ...places].map(({ name, site, labels, host }) => [
      name,
      { site, ...(labels && { labels }), host: normalHost(host) },
    ]),
  );
}
