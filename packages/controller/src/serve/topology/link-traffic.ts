import { getOrAdd, type TopologyEdge, type TrafficFigures } from '@shoal/common';
import type { GroupsOf } from '../../observe/telemetry/storage.js';
import { noRequests } from '../status/service-backends.js';
import type { GatewayLink } from './gateway-traffic.js';
import { backendsOf, type Graph, isCalled, type Vertex } from './graph.js';

/** Undefined: nothing measures it. */
export interface LinkTraffic {
  ofVertex(vertex: Vertex): TrafficFigures | undefined;
  /** Whether an entry's figures may lack errors with which its load balancer answered by itself. */
  mayLackErrors(entry: Vertex): boolean;
  /** With the edge's `kind` if only the traffic shows it. */
  ofEdge(from: Vertex, to: Vertex): Partial<Pick<TopologyEdge, 'kind' | 'traffic' | 'connections'>>;
}

/** Agents name a limited number of backends. If more requests than this share have none, sums may be too low. */
const mostUnnamed = 0.05;

/** Divides the requests among vertices and edges. It adds the edges that only the traffic shows. */
export function linkTraffic(
  graph: Graph,
  sum: (groupsOf: GroupsOf) => ReadonlyMap<string, TrafficFigures>,
  gateways: readonly GatewayLink[],
): LinkTraffic {
  const entries = httpEntries(graph);
  // The nodes of each service whose logs name backends, and the number of such names on each edge.
  const naming = new Map<Vertex, Set<string>>();
  const names = new Map<string, number>();
  const groupsOn = (sender: Vertex, target: Vertex) => {
    const edge = edgeKey(sender, target);
    const [entry] = entries.get(edge) ?? [];
    return [edge, `to ${target.id}`, `from ${sender.id}`, ...(entry ? [entry.id] : [])];
  };
  const sums = sum((node, service, backend, link) => {
    const sender = graph.services.get(service);
    if (sender === undefined) return [];
    if (backend === null) return [sender.id];
    if (link !== undefined) {
      const called = graph.services.get(backend);
      if (called === undefined || !isCalled(sender, called)) return [];
      return link === 'call' ? groupsOn(sender, called) : [`connections ${edgeKey(sender, called)}`];
    }
    const target = backend === 'other' ? onlyBackend(sender) : graph.observe(sender, node, backend).vertex;
    // Its link has these calls too, and those that found no instance.
    if (target !== undefined && isCalled(sender, target)) return [];
    getOrAdd(naming, sender, () => new Set()).add(node);
    if (target === undefined) return [`unnamed ${sender.id}`];
    const edge = edgeKey(sender, target);
    names.set(edge, (names.get(edge) ?? 0) + 1);
    return groupsOn(sender, target);
  });
  const requests = (key: string) => sums.get(key)?.requests ?? 0;
  const isComplete = (sender: Vertex, target: Vertex) => {
    if (isCalled(sender, target)) return true;
    if (requests(`unnamed ${sender.id}`) <= requests(sender.id) * mostUnnamed) return true;
    const servers = target.wiring ? graph.nodesOf(target.wiring.spec).length : Number.POSITIVE_INFINITY;
    return (names.get(edgeKey(sender, target)) ?? 0) >= servers * (naming.get(sender)?.size ?? 1);
  };
  const incomplete = new Set(
    [...naming.keys()].flatMap((sender) =>
      backendsOf(sender).filter((target) => !isComplete(sender, target)),
    ),
  );
  const inner = new Set([...graph.services.values()].flatMap(backendsOf));
  const own = (vertex: Vertex) => sums.get(vertex.id) ?? (logsRequests(vertex) ? noRequests : undefined);
  const passedOn = (sender: Vertex, targets: readonly Vertex[], key: string) => {
    if (!targets.every((target) => isComplete(sender, target))) return undefined;
    return sums.get(key) ?? (naming.has(sender) || own(sender)?.requests === 0 ? noRequests : undefined);
  };
  /** Requests aren't counted by host name, so a name needs a load balancer or backends of its own. */
  const ofEntry = (entry: Vertex) => {
    const [[balancer, kind] = []] = entry.edges;
    if (balancer === undefined || kind !== 'http') return undefined;
    if (entries.get(balancer.id)?.length === 1 && !inner.has(balancer)) return own(balancer);
    const backends = [...(entry.backends ?? [])].filter((target) => balancer.edges.get(target) === 'http');
    const isAlone = backends.every(
      (target) => target.wiring && entries.get(edgeKey(balancer, target))?.length === 1,
    );
    return isAlone && backends.length > 0 ? passedOn(balancer, backends, entry.id) : undefined;
  };
  /** Figures from logs and from counters can't be added up. */
  const ofServer = (vertex: Vertex) => {
    const [counted, other] = gateways.filter(({ to }) => to === vertex);
    const logged = sums.get(`to ${vertex.id}`);
    return incomplete.has(vertex) || other || (counted && logged) ? undefined : (logged ?? counted?.figures);
  };
  return {
    ofVertex: (vertex) => (vertex.kind === 'entry' ? ofEntry(vertex) : (own(vertex) ?? ofServer(vertex))),
    mayLackErrors(entry) {
      const [balancer] = entry.edges.keys();
      if (entry.kind !== 'entry' || balancer === undefined || ofEntry(entry) === own(balancer)) return false;
      return (own(balancer)?.errors ?? 0) > (sums.get(`from ${balancer.id}`)?.errors ?? 0);
    },
    ofEdge(from, to) {
      const key = edgeKey(from, to);
      const kind = from.edges.get(to);
      if (isCalled(from, to)) return callFigures(kind, sums.get(key), sums.get(`connections ${key}`));
      const counted = gateways.find((link) => link.from === from && link.to === to);
      if (counted) return { traffic: counted.figures };
      // Logs have only a part of what is asked of a login proxy, and may name an outside server differently.
      const isLogged = kind === 'http' && (to.wiring || sums.has(key));
      const traffic = from.kind === 'entry' ? ofEntry(from) : isLogged && passedOn(from, [to], key);
      return traffic ? { traffic } : {};
    },
  };
}

/** Unless the spec names a link's protocol, only its traffic shows it. */
function callFigures(
  kind: TopologyEdge['kind'] | undefined,
  traffic: TrafficFigures | undefined,
  connections: TrafficFigures | undefined,
): ReturnType<LinkTraffic['ofEdge']> {
  if (traffic !== undefined) return { kind: 'http', traffic, ...(connections && { connections }) };
  return connections || kind === 'tcp'
    ? { kind: 'tcp', connections: connections ?? noRequests }
    : { traffic: noRequests };
}

function edgeKey(from: Vertex, to: Vertex): string {
  return `${from.id} ${to.id}`;
}

function onlyBackend({ edges }: Vertex): Vertex | undefined {
  const [only] = edges.keys();
  return edges.size === 1 ? only : undefined;
}

/** For other services, that can depend on their parameters. */
function logsRequests({ wiring }: Vertex): boolean {
  return wiring?.blueprint?.logs?.some(({ traffic, when }) => traffic && !when?.includes('params.')) ?? false;
}

/** By the id of their load balancer, and by each of its edges that they use. */
function httpEntries({ vertices }: Graph): ReadonlyMap<string, readonly Vertex[]> {
  const entries = new Map<string, Vertex[]>();
  for (const entry of vertices.values()) {
    const [[balancer, kind] = []] = entry.edges;
    if (entry.backends === undefined || balancer === undefined || kind !== 'http') continue;
    const backends = [...entry.backends].filter((target) => balancer.edges.get(target) === 'http');
    for (const key of [balancer.id, ...backends.map((target) => edgeKey(balancer, target))])
      getOrAdd(entries, key, () => []).push(entry);
  }
  return entries;
}
