import { groupBy } from '../../base/maps.js';
import type { BlueprintKind } from '../kinds/blueprint-kinds.js';
import { type NodePlace, runsOn } from '../manifest/resolve-params.js';
import type { ListeningPort } from '../ports/listening-port.js';
import type { NodeSelector } from '../spec/spec.js';

/** A port, whatever address it is on. */
export type NamedPort = Omit<ListeningPort, 'address'>;

/** Addresses and networks that the spec admits. Without `port`: to the ports for clients. */
export interface AdmittedNetworks {
  readonly port?: number;
  readonly from: readonly string[];
}

/** Who may connect to one service. All lists of services include the service itself. */
export interface ServiceAccess {
  readonly name: string;
  readonly kind: BlueprintKind;
  /** Those that other hosts could reach, as far as the spec shows. Its own nodes know more. */
  readonly ports: readonly NamedPort[];
  /** Its ports for clients are public. */
  readonly isWayIn: boolean;
  /** These are public in any case. */
  readonly publicPorts: readonly number[];
  /** The services that the spec connects to it. */
  readonly linked: readonly string[];
  /** Those of them that its `reachableFrom` names. They also reach the ports of its peers. */
  readonly trusted: readonly string[];
  /** The ports that a `reachableFrom` such as `balancers` keeps for some of them. */
  readonly restricted?: { readonly ports: readonly number[]; readonly services: readonly string[] };
  /** The ports that others name, so they aren't only for its peers. */
  readonly named: readonly number[];
  readonly networks: readonly AdmittedNetworks[];
  /**
   * The floating addresses of other services. An admitted host only keeps its other services away from the addresses of this
   * one's nodes, so no host is admitted at these.
   */
  readonly foreign: readonly string[];
  /** It was running before it had rules, so these only record. `nodes`: `publicPorts` has always refused other hosts. */
  readonly recording?: 'anyone' | 'nodes';
}

/** The firewall of a cluster, or the part that one node needs. */
export interface FirewallPolicy {
  readonly services: readonly ServiceAccess[];
  /** Where each of them, and each service that they admit, runs or is about to. */
  readonly nodes: Readonly<Record<string, readonly NodeSelector[]>>;
}

/** Who may connect to a port that isn't public. */
export interface PortRule {
  readonly services: readonly string[];
  readonly networks: readonly string[];
  /** Who else is only recorded. `neighbors`: other services on the admitted hosts. Each value includes those before it. */
  readonly tolerates: 'nobody' | 'neighbors' | 'nodes' | 'anyone';
}

/** A program may choose another port on each of its nodes. */
const mostUndeclared = 64;

/** Names of ports in blueprints that only a service's own instances use. */
const peerPorts = new Set(['peers', 'patroni', 'etcd', 'etcd-peers', 'cache', 'replication', 'syncthing']);
/** Those that other services or the host use, but not clients. */
const internalPorts = new Set([
  ...peerPorts,
  ...['health', 'management', 'admin', 'metrics', 'statistics', 'surge', 'sentinel', 'crowdsec'],
]);

/** Whether only a service's own instances use the port with this name. */
export const isForPeers = (name: string): boolean => peerPorts.has(name);

/** Whether clients use the port with this name. A load balancer's health port exists for the provider's load balancer in front of it. */
export function isForClients(kind: BlueprintKind, name: string): boolean {
  return !internalPorts.has(name) || (kind === 'load-balancer' && name === 'health');
}

/** Who may connect to this port of the service. Undefined: anyone. */
export function portRule(access: ServiceAccess, { name, port }: NamedPort): PortRule | undefined {
  const { restricted, recording = 'nobody' } = access;
  const isClients = isForClients(access.kind, name);
  const isRestricted = restricted !== undefined && (restricted.ports.includes(port) || name === 'surge');
  if (!isRestricted && (access.publicPorts.includes(port) || (access.isWayIn && isClients))) return undefined;
  const networks = access.networks.flatMap((one) =>
    (one.port ?? (isClients && port)) === port ? one.from : [],
  );
  if (isRestricted)
    return { services: restricted.services, networks, tolerates: access.recording ? 'neighbors' : 'nobody' };
  const isPeers = isForPeers(name) && !access.named.includes(port);
  return { services: isPeers ? access.trusted : access.linked, networks, tolerates: recording };
}

/** The ports of a service that anyone may connect to. */
export function publicPortsOf(access: ServiceAccess): NamedPort[] {
  return access.ports.filter((port) => portRule(access, port) === undefined);
}

/**
 * The part of a policy that a host with these services needs: their own rules, and those of the services that they may
 * reach, which the host must keep its other services away from.
 */
export function policyFor(own: ReadonlySet<string>, { services, nodes }: FirewallPolicy): FirewallPolicy {
  const needed = services.filter(({ linked }) => linked.some((name) => own.has(name)));
  const names = new Set(needed.flatMap(({ name, linked }) => (own.has(name) ? linked : name)));
  return { services: needed, nodes: Object.fromEntries([...names].map((name) => [name, nodes[name] ?? []])) };
}

/** Whether a service runs on a node, or is about to. */
export function isPlacedOn({ nodes }: FirewallPolicy, service: string, place: NodePlace): boolean {
  return nodes[service]?.some((selector) => runsOn({ nodes: selector }, place)) ?? false;
}

/** The policy with the ports that nodes have found, so that the admitted hosts guard those too. */
export function withUndeclared(
  { services, nodes }: FirewallPolicy,
  reports: readonly Readonly<Record<string, readonly number[]>>[],
): FirewallPolicy {
  const found = groupBy(reports.flatMap(Object.entries), ([service]) => service);
  const completed = services.map((access) => {
    const numbers = new Set(access.isWayIn ? [] : found.get(access.name)?.flatMap(([, ports]) => ports));
    const more = [...numbers].sort((a, b) => a - b).slice(0, mostUndeclared);
    const ports = more.map((port) => ({ name: 'undeclared', protocol: 'tcp', port }) as const);
    return ports.length === 0 ? access : { ...access, ports: [...access.ports, ...ports] };
  });
  return { services: completed, nodes };
}
