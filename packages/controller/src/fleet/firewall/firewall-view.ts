import {
  admittingLine,
  type FirewallPolicy,
  type FirewallState,
  firstOfEach,
  isPlacedOn,
  isPublicAddress,
  type NodeWithAddress,
  plainText,
  publicPortsOf,
  type ServiceAccess,
  type ServiceFirewallView,
  type Visitor,
  type VisitorView,
  visitedPort,
  visitorName,
} from '@shoal/common';
import { servicesAt } from './policy-sender.js';

/** What the views are made from. */
export interface FirewallSnapshot {
  readonly policy: FirewallPolicy;
  readonly nodes: readonly NodeWithAddress[];
  /** Of the connected nodes that have a firewall, by name. */
  readonly states: ReadonlyMap<string, FirewallState>;
}

/** `seenOn`: the node that has reported it. */
export function visitorView(
  visitor: Visitor,
  seenOn: string,
  access: ServiceAccess,
  { policy, nodes }: FirewallSnapshot,
): VisitorView {
  const { caller, address, outcome, lastAt } = visitor;
  const place = nodes.find((node) => (caller === '' ? node.address === address : node.name === seenOn));
  const origin = place && { node: place.name, services: servicesAt(place, policy) };
  return {
    client: plainText(visitorName(visitor, origin)),
    caller: plainText(caller),
    node: place?.name ?? '',
    isInternet: place === undefined && isPublicAddress(address),
    port: plainText(visitedPort(visitor)),
    outcome: outcome === 'refused' ? outcome : 'recorded',
    lastAt,
    remedy: plainText(admittingLine(visitor, access, origin)),
  };
}

/** The visitors of a service on all nodes, once each and the newest first. */
export function visitorsAt(
  access: ServiceAccess,
  snapshot: FirewallSnapshot,
  isMeant: (visitor: Visitor) => boolean,
): VisitorView[] {
  const all = [...snapshot.states].flatMap(([node, { visitors }]) =>
    visitors.flatMap((one) =>
      one.service === access.name && isMeant(one) ? visitorView(one, node, access, snapshot) : [],
    ),
  );
  return firstOfEach(
    all.sort((a, b) => b.lastAt - a.lastAt),
    ({ client, port }) => `${client} ${port}`,
  );
}

export function serviceView(access: ServiceAccess, snapshot: FirewallSnapshot): ServiceFirewallView {
  const { name, ports, linked, networks, recording } = access;
  const { policy, nodes, states } = snapshot;
  const numbers = (some: ServiceAccess['ports']) =>
    [...new Set(some.map(({ port }) => port))].sort((a, b) => a - b);
  const publicPorts = numbers(publicPortsOf(access));
  const own = recording ? nodes.filter((node) => isPlacedOn(policy, name, node)) : [];
  const times = [...states.values()].flatMap((state) => state.recording[name] ?? []);
  const isWatched =
    own.length > 0 && own.every((node) => states.get(node.name)?.recording[name] !== undefined);
  return {
    service: name,
    state: recording ? 'recording' : publicPorts.length > 0 ? 'public' : 'closed',
    publicPorts,
    closedPorts: numbers(ports).filter((port) => !publicPorts.includes(port)),
    admits: [...linked.filter((one) => one !== name), ...new Set(networks.flatMap(({ from }) => from))],
    closesInMs: isWatched ? Math.max(...times) : null,
    scans: [...states.values()].reduce((sum, { scans }) => sum + (scans[name] ?? 0), 0),
    visitors: visitorsAt(access, snapshot, ({ outcome }) => outcome !== 'admitted'),
  };
}
