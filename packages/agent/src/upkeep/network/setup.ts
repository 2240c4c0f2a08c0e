import { isIP } from 'node:net';
import { isTunnelKey, type ListedNode, type NetworkPlan, tunnelPhases } from '@shoal/common';
import type { EnrolledNodes } from '../../membership/enrolled.js';

/** This node, as its host is now. */
export interface OwnPlace {
  readonly name: string;
  readonly site: string;
  /** The address that it announces, and the one that its programs bind. */
  readonly host: string;
  readonly listenHost: string;
  readonly gossipPort: number;
}

/** Another node. */
export interface Peer {
  readonly name: string;
  readonly host: string;
  /** Where the tunnel's packets go. */
  readonly endpoint: string;
  /** Absent: it has no tunnel yet, and can't be reached. */
  readonly key?: string;
}

/** What a plan means for this host. All addresses are valid, and of one family. */
export interface NetworkSetup extends Pick<NetworkPlan, 'phase' | 'port' | 'mtu' | 'outside'> {
  readonly family: 4 | 6;
  readonly host: string;
  readonly listenHost: string;
  /** Empty without a tunnel. */
  readonly peers: readonly Peer[];
  /** Pairs of the announced and the private address of nodes that are reached without their routers. */
  readonly shortcuts: readonly (readonly [string, string])[];
}

/** Whether the services' traffic is sent through the tunnel. */
export const isMoved = ({ phase }: Pick<NetworkPlan, 'phase'>): boolean =>
  tunnelPhases.indexOf(phase) >= tunnelPhases.indexOf('moved');

/** What was verified: this node answers at this address. */
export const neighborKey = (name: string, { privateHost }: ListedNode): string => `${name} ${privateHost}`;

/** Nodes report their own addresses, which end up in root's scripts. */
const isLike = (address: string, own: string): boolean =>
  isIP(address) === isIP(own) && !address.includes('%');

/** A node's former name is listed too, with the same address. */
function others(list: EnrolledNodes, { host }: OwnPlace): [string, ListedNode][] {
  const usable = [...list].filter(([, node]) => node.host !== host && isLike(node.host, host));
  const ordered = usable.sort(([, a], [, b]) => Number('key' in a) - Number('key' in b));
  return [...new Map(ordered.map((entry) => [entry[1].host, entry])).values()];
}

/** The nodes that may be in this node's private network. Two sites, or two networks of a site, can have the same addresses. */
export function possibleNeighbors(
  plan: NetworkPlan,
  list: EnrolledNodes,
  own: OwnPlace,
): [string, ListedNode][] {
  const { privateHost, isTranslated } = list.get(own.name) ?? {};
  if (privateHost === undefined) return [];
  return others(list, own).filter(
    ([, node]) =>
      node.site === own.site &&
      node.privateHost !== privateHost &&
      isLike(node.privateHost ?? '', own.host) &&
      (plan.phase !== 'off' || (plan.privateAddresses && isTranslated && node.isTranslated)),
  );
}

/** `verified`: see `neighborKey`. Undefined: the host needs nothing. */
export function networkSetup(
  plan: NetworkPlan,
  list: EnrolledNodes,
  own: OwnPlace,
  verified: ReadonlySet<string>,
): NetworkSetup | undefined {
  const { phase, port, mtu } = plan;
  const { host, listenHost } = own;
  const isTranslated = plan.privateAddresses && list.get(own.name)?.isTranslated && listenHost !== host;
  if (phase === 'off' && !isTranslated) return undefined;
  const neighbors = new Map(
    possibleNeighbors(plan, list, own).filter(([name, node]) => verified.has(neighborKey(name, node))),
  );
  const keys = new Set([list.get(own.name)?.key]);
  const peers = (phase === 'off' ? [] : others(list, own)).map(([name, { host, key = '' }]): Peer => {
    // WireGuard would take two peers with one key for one.
    const isUsable = isTunnelKey(key) && !keys.has(key);
    keys.add(key);
    return { name, host, endpoint: neighbors.get(name)?.privateHost ?? host, ...(isUsable && { key }) };
  });
  const shortcuts = [...(isTranslated && !isMoved(plan) ? neighbors.values() : [])].flatMap((node) =>
    node.isTranslated && node.privateHost ? [[node.host, node.privateHost] as const] : [],
  );
  const outside = [...new Set([...plan.outside, port, own.gossipPort])].sort((a, b) => a - b);
  return { phase, port, mtu, outside, family: isIP(host) === 6 ? 6 : 4, host, listenHost, peers, shortcuts };
}
