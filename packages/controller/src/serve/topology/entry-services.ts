import type { Graph, Vertex } from './graph.js';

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
    kind === 'http' || (kind === 'auth' && vertex.kind === 'balancer') ? target : [],
  );
}
