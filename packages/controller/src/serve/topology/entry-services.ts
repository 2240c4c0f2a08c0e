import { linkOfCallName, type TrafficView } from '@shoal/common';
import { type Graph, isCalled, type Vertex } from './graph.js';

/**
 * Those services that get their requests from none of the others. Of a cycle, the busiest one is taken.
 *
 * @param busy - the services that had requests, the busiest first
 */
export function entryServices({ services }: Graph, busy: readonly string[]): string[] {
  const entries = new Set<string>();
  const reached = new Set<Vertex>();
  for (const name of busy) {
    const start = services.get(name);
    if (start !== undefined && reached.has(start)) continue;
    const queue: Vertex[] = start === undefined ? [] : [start];
    for (const vertex of queue) {
      entries.delete(vertex.name);
      if (!reached.has(vertex)) queue.push(...proxiedBy(vertex));
      reached.add(vertex);
    }
    entries.add(name);
  }
  return [...entries];
}

/** A load balancer doesn't see the requests in a TCP connection. */
function proxiedBy(vertex: Vertex): Vertex[] {
  return [...vertex.edges].flatMap(([target, kind]) =>
    (kind === 'http' && !isCalled(vertex, target)) || (kind === 'auth' && vertex.kind === 'balancer')
      ? target
      : [],
  );
}

/**
 * The services whose requests are mostly calls. One call doesn't hide a service that clients use too, such as the load
 * balancer.
 *
 * @param requests - by service
 * @param calls - by link, in the same period
 */
export function calledServices(graph: Graph, requests: TrafficView, calls: TrafficView): ReadonlySet<string> {
  const received = new Map<string, number>();
  for (const { name, total } of calls.groups) {
    const { service = '' } = linkOfCallName(name) ?? {};
    received.set(service, (received.get(service) ?? 0) + total.requests);
  }
  const called = requests.groups.filter(({ name, total }) => {
    const [wiring, count] = [graph.services.get(name)?.wiring, received.get(name)];
    if (wiring === undefined || count === undefined) return false;
    // An application may log its health checks, up to one a second on each node.
    const logging = wiring.forwardsRequests ? 0 : graph.nodesOf(wiring.spec).length;
    return total.requests - count <= count / 2 + (logging * (requests.until - requests.since)) / 1000;
  });
  return new Set(called.map(({ name }) => name));
}
