import type { TopologyVertex, TopologyView } from '@shoal/common';
import { cleanHost, groupBy } from '@shoal/common/words';

/** The vertices with this text in their name, their details, or the node of a listed instance. */
export function findVertices({ vertices }: TopologyView, text: string): readonly TopologyVertex[] {
  const wanted = cleanHost(text).toLowerCase();
  const has = (name: string) => name.toLowerCase().includes(wanted);
  return vertices.filter(
    ({ name, detail, instances }) => has(name) || has(detail) || instances.some(({ node }) => has(node)),
  );
}

/**
 * The part of the map that leads to `chosen`, and that they lead to. A balancer connects a host name only with the
 * backends of its own routes.
 */
export function pathsThrough(view: TopologyView, chosen: readonly TopologyVertex[]): TopologyView {
  const outgoing = groupBy(view.edges, ({ from }) => from);
  const incoming = groupBy(view.edges, ({ to }) => to);
  const targets = (id: string) => outgoing.get(id)?.map(({ to }) => to) ?? [];
  const sources = (id: string) => incoming.get(id)?.map(({ from }) => from) ?? [];
  const ids = new Set(chosen.map(({ id }) => id));
  const upstream = reachable(ids, sources);
  const downstream = reachable(
    chosen.flatMap(({ id, backends }) => backends ?? id),
    targets,
  );
  const next = new Set([...ids].flatMap(targets));
  const leadsThere = ({ id, backends }: TopologyVertex) =>
    backends === undefined
      ? upstream.has(id)
      : backends.some((one) => upstream.has(one)) || targets(id).some((one) => ids.has(one));
  const vertices = view.vertices.filter(
    (one) => ids.has(one.id) || next.has(one.id) || downstream.has(one.id) || leadsThere(one),
  );
  const kept = new Set(vertices.map(({ id }) => id));
  return { ...view, vertices, edges: view.edges.filter(({ from, to }) => kept.has(from) && kept.has(to)) };
}

function reachable(start: Iterable<string>, next: (id: string) => readonly string[]): ReadonlySet<string> {
  const found = new Set(start);
  for (const id of found) for (const other of next(id)) found.add(other);
  return found;
}
