import type { Integer } from '../../base/numbers.js';
import type { BlueprintKind } from '../kinds/blueprint-kinds.js';
import {
  type ListedNode,
  type NetworkPlan,
  privateSources,
  withPrivateSources,
} from '../manifest/node-list.js';
import type { ListeningPort } from './listening-port.js';

/** A port that a host's firewall must let other hosts reach. */
export interface InboundPort {
  /** Empty: Shoal itself. */
  readonly service: string;
  readonly name: string;
  readonly protocol: 'tcp' | 'udp' | 'vrrp';
  /** 0 for VRRP. */
  readonly port: Integer;
  /** IP addresses. Empty without `fromEach`: any host. */
  readonly from: readonly string[];
  /** Each of them connects. Otherwise the clients are unknown, and the port only has to be open to somebody. */
  readonly fromEach: boolean;
}

/** Other nodes that connect to a TCP port of a service. */
export type PortClients = Pick<InboundPort, 'port' | 'from' | 'fromEach'>;

/** A service on one host. */
export interface ListeningService {
  readonly name: string;
  readonly kind: BlueprintKind;
  readonly ports: readonly ListeningPort[];
  /** Addresses of its nodes, if its blueprint has `peers`. */
  readonly peers: readonly string[];
  /** Empty: no service of the cluster uses it. */
  readonly clients: readonly PortClients[];
}

/** The ports between a service's own nodes, besides the one named `peers`. */
const peerPorts: ReadonlyMap<BlueprintKind, readonly string[]> = new Map([
  ['shared-folders', ['syncthing']],
  ['identity-server', ['cache', 'health']],
  ['directory-server', ['replication']],
  ['sql-database', ['postgresql', 'health', 'patroni', 'etcd', 'etcd-peers']],
  ['key-value-store', ['redis', 'sentinel', 'health']],
]);
/** All nodes for each host would be quadratic. */
const sampledNodes = 32;

/** Whether other hosts could reach a program that listens on this address. */
export const isExposed = (address: string): boolean => !/^(127\.|::1$|localhost$)/.test(address);

/** Keycloak's JGroups detects failures on a port that follows from that of the cache. */
function impliedPorts(kind: BlueprintKind, { name, port }: Pick<ListeningPort, 'name' | 'port'>): number[] {
  return kind === 'identity-server' && name === 'cache' ? [port + 50_000] : [];
}

/** The declared ports of a service, and those that follow from them. */
export function withImpliedPorts(kind: BlueprintKind, ports: readonly ListeningPort[]): ListeningPort[] {
  const implied = ports.flatMap((one) => impliedPorts(kind, one).map((port) => ({ ...one, port })));
  return [...ports, ...implied.filter(({ port }) => port <= 65_535)];
}

/** The gossip's port, which each of these members connects to. */
export function gossipInbound(port: number, from: readonly string[]): InboundPort[] {
  return (['tcp', 'udp'] as const).map((protocol) => ({
    service: '',
    name: 'gossip',
    protocol,
    port,
    from,
    fromEach: true,
  }));
}

/** What a host's firewall must admit besides `needs`: its neighbors' private addresses, and the tunnel. */
export function withNetworkInbound(
  needs: readonly InboundPort[],
  own: string,
  list: ReadonlyMap<string, ListedNode>,
  plan: Pick<NetworkPlan, 'phase' | 'port'> | undefined,
): InboundPort[] {
  const sources = privateSources(list, own);
  const all = needs.map((need) =>
    sources.size === 0 ? need : { ...need, from: withPrivateSources(need.from, sources) },
  );
  if (plan === undefined || plan.phase === 'off') return all;
  const { site } = list.get(own) ?? {};
  const others = [...list].filter(([name, { host }]) => name !== own && host !== '').slice(0, sampledNodes);
  const from = others.flatMap(([, node]) =>
    [node.host, (node.site === site && node.privateHost) || []].flat(),
  );
  const tunnel = {
    service: '',
    name: 'tunnel',
    protocol: 'udp',
    port: plan.port,
    from,
    fromEach: true,
  } as const;
  return from.length === 0 ? all : [...all, tunnel];
}

/** Who must reach which port of a service. Ports that only the host's own agent uses are left out. */
export function inboundPorts({
  name: service,
  kind,
  ports,
  peers,
  clients,
}: ListeningService): InboundPort[] {
  const named = (name: string) => ports.find((port) => port.name === name);
  const fromPeers = { from: peers, fromEach: true };
  // A load balancer also listens for HTTP if it only forwards TCP.
  const isPublic = (name: string) =>
    (clients.length === 0 || kind === 'load-balancer') &&
    (name === 'http' ? !named('tcp') || !!named('https') : ['https', 'tcp', 'udp'].includes(name));
  const found: InboundPort[] = [];
  for (const { name, protocol, port } of ports.filter(({ address }) => isExposed(address))) {
    const own = { service, name, protocol, port };
    if (name === 'peers' || peerPorts.get(kind)?.includes(name)) found.push({ ...own, ...fromPeers });
    found.push(...impliedPorts(kind, own).map((implied) => ({ ...own, ...fromPeers, port: implied })));
    const usedAs = name === 'surge' ? named('http')?.port : port;
    const users = clients.filter((client) => protocol === 'tcp' && client.port === usedAs);
    found.push(...users.map((client) => ({ ...client, ...own })));
    if (users.length === 0 && isPublic(name)) found.push({ ...own, from: [], fromEach: false });
  }
  if (kind === 'floating-address')
    found.push({ service, name: 'vrrp', protocol: 'vrrp', port: 0, ...fromPeers });
  return found;
}
