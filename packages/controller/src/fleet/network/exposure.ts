import {
  createNotice,
  leavesPrivateNetwork,
  linksText,
  type NodeWithAddress,
  type Notice,
  plainLinks,
  plainLinksText,
} from '@shoal/common';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import { type NetworkNodes, networkNodes } from './network-node.js';
import { offlineNodes, unfitNodes } from './obstacles.js';
import { wantsTunnel } from './phases.js';
import { linksWithoutTunnel } from './plain-link-guard.js';

type Content = Pick<RevisionContent, 'spec' | 'blueprints'>;

/** Plain traffic, unless `isCovered` by a tunnel or a VPN. `only`: of these services. */
export function exposureNotices(
  content: Content,
  nodes: readonly NodeWithAddress[],
  isCovered: boolean,
  only?: readonly string[],
): Notice[] {
  const isMeant = (service: string): boolean => only?.includes(service) ?? true;
  const links = isCovered
    ? []
    : plainLinks(content, nodes).filter(({ from, to }) => isMeant(from) || isMeant(to));
  if (links.length === 0) return [];
  const subject = { kind: 'network', name: '' } as const;
  return [createNotice({ code: 'plain-traffic', subject, text: plainLinksText(links) })];
}

/** What a plan or a change says about the network. `before`: what runs so far. */
export function networkWarnings(
  content: Content,
  before: Content | undefined,
  directory: NetworkNodes,
  only?: readonly string[],
): string[] {
  const nodes = networkNodes(directory);
  const { encryption } = content.spec.network ?? {};
  const hasTunnel = nodes.some(({ state }) => state?.phase === 'on' || state?.phase === 'moved');
  const exposed = exposureNotices(content, nodes, encryption !== 'none', only).map(({ text }) => text);
  const waiting = linksWithoutTunnel(content, before, nodes);
  if (waiting.length > 0) {
    const text = `Traffic ${linksText(waiting)} needs the tunnel between nodes, which isn't ready. Until it is, this change can't be applied. See why: shoal network`;
    return [...exposed, text];
  }
  if (encryption === before?.spec.network?.encryption) return exposed;
  const follow = 'Follow it: shoal network --wait';
  const isNeeded = before !== undefined && leavesPrivateNetwork(nodes);
  if (!hasTunnel && wantsTunnel([encryption], 'off', isNeeded)) {
    const obstacles = [...offlineNodes(nodes), ...unfitNodes(nodes)];
    return [
      ...exposed,
      `Encryption starts beside this rollout, and may end after it. ${follow}`,
      ...obstacles.map((text) => `Encryption can't start yet. ${text}`),
    ];
  }
  if (encryption === 'wireguard' || !hasTunnel) return exposed;
  return [
    ...exposed,
    encryption === undefined
      ? 'The tunnel between nodes stays on. To turn it off, write "network: { encryption: none }"'
      : `This turns off the tunnel between nodes. ${follow}`,
  ];
}
