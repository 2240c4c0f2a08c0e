import { isPublicAddress } from '../../base/public-address.js';
import { listed } from '../../base/text/listed.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import type { BlueprintKind } from '../kinds/blueprint-kinds.js';
import { runsOn } from '../manifest/resolve-params.js';
import { isExposed } from '../ports/inbound-ports.js';
import type { NodeWithAddress } from '../ports/spec-ports.js';
import { poolsAmong, serviceGraph } from '../references/service-graph.js';

/** One service connects to another, or its nodes to each other. */
export interface ServiceLink {
  readonly from: string;
  readonly to: string;
}

/** Their clients must use TLS. */
const kindsWithTls: readonly BlueprintKind[] = ['sql-database', 'directory-server', 'key-value-store'];

/** Whether traffic between these nodes can leave a private network. Those without an address, or on loopback, send none. */
export function leavesPrivateNetwork(nodes: readonly NodeWithAddress[]): boolean {
  const ends = nodes.filter(({ address }) => address && isExposed(address));
  return (
    ends.length > 1 &&
    ends.some(({ address = '', site }) => isPublicAddress(address) || site !== ends[0]?.site)
  );
}

function linksOf({ spec, blueprints }: SpecContent): (ServiceLink & { readonly hasTls: boolean })[] {
  const graph = serviceGraph({ spec, blueprints });
  const pools = poolsAmong(graph.edges()).map(({ balancer, service, protocol }) => ({
    from: balancer,
    to: service,
    hasTls: protocol === 'https',
  }));
  const addresses = graph.edges('address').map(({ from, to }) => ({ from, to, hasTls: false }));
  return [...pools, ...addresses].map((link) => {
    const kind = kindOf(blueprints.get(spec.services[link.to]?.blueprint ?? ''));
    return { ...link, hasTls: link.hasTls || kindsWithTls.includes(kind) };
  });
}

/** The links without TLS that can cross between two sites, or lead to or from a public address. */
export function plainLinks(content: SpecContent, nodes: readonly NodeWithAddress[]): ServiceLink[] {
  const { spec, blueprints } = content;
  if (!leavesPrivateNetwork(nodes)) return [];
  const ofPeers = Object.entries(spec.services).flatMap(([name, { blueprint }]) => {
    const found = blueprints.get(blueprint);
    // VRRP only works within one network.
    if (found?.peers === undefined || kindOf(found) === 'floating-address') return [];
    return { from: name, to: name, hasTls: found.peers.certificate !== undefined };
  });
  const plain = [...linksOf(content), ...ofPeers].filter(({ hasTls }) => !hasTls);
  const unique = new Map(plain.map(({ from, to }) => [`${from} ${to}`, { from, to }]));
  const nodesOf = (name: string) =>
    nodes.filter((node) => runsOn(spec.services[name] ?? { nodes: [] }, node));
  return [...unique.values()].filter(({ from, to }) => {
    const [clients, servers] = [nodesOf(from), nodesOf(to)];
    return (
      clients.length > 0 && servers.length > 0 && leavesPrivateNetwork([...new Set([...clients, ...servers])])
    );
  });
}

/** `from lb to shop, within cache`. */
export function linksText(links: readonly ServiceLink[]): string {
  return listed(
    links.map(({ from, to }) => (from === to ? `within ${from}` : `from ${from} to ${to}`)),
    4,
  );
}

/** For a spec with `encryption: none`. `links`: at least one. */
export function plainLinksText(links: readonly ServiceLink[]): string {
  return `Traffic ${linksText(links)} crosses between sites or public addresses as plain text. To encrypt it, remove "encryption: none" from the spec. If your own VPN does that, write "external" instead`;
}
