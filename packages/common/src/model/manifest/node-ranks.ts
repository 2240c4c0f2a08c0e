import type { Spec } from '../spec/spec.js';
import { type NodePlace, servicesOn } from './resolve-params.js';

/** Nodes that run the same services. */
interface Group {
  readonly services: readonly string[];
  readonly nodes: string[];
}

/**
 * The order in which nodes are changed, by name: lower ranks first, equal ranks in any order. A node with a
 * needed service comes before the nodes whose services need it, directly or indirectly. Nodes that need each
 * other have the same rank. To remove services, use the reverse order. `only`: the services that count on a
 * node; default: all.
 */
export function nodeRanks(
  spec: Pick<Spec, 'services'>,
  nodes: readonly NodePlace[],
  only?: ReadonlySet<string>,
): ReadonlyMap<string, number> {
  const isOpen = Object.values(spec.services).every(({ needs = [] }) => needs.length === 0);
  if (isOpen) return new Map(nodes.map(({ name }) => [name, 0]));
  const groups = groupsOf(spec, nodes, only);
  const ranks = new Map<string, number>();
  const components = strongComponents(edgesOf(spec, groups));
  const rankOf = new Map<string, number>();
  // Components without successors come first in the list, but predecessors must be ranked first.
  for (const { members, successors } of components.toReversed()) {
    const inside = members.flatMap((member) => groups.get(member) ?? []);
    const rank = Math.max(0, ...members.map((member) => rankOf.get(member) ?? 0));
    for (const name of inside.flatMap(({ nodes }) => nodes)) ranks.set(name, rank);
    const next = inside.length > 0 ? rank + 1 : rank;
    for (const successor of successors) rankOf.set(successor, Math.max(next, rankOf.get(successor) ?? 0));
  }
  return ranks;
}

function groupsOf(
  spec: Pick<Spec, 'services'>,
  nodes: readonly NodePlace[],
  only: ReadonlySet<string> | undefined,
): Map<string, Group> {
  const groups = new Map<string, Group>();
  for (const node of nodes) {
    const names = servicesOn(spec, node).filter((name) => only?.has(name) ?? true);
    const key = `nodes of ${names.join(',')}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { services: names, nodes: [node.name] });
    else group.nodes.push(node.name);
  }
  return groups;
}

/**
 * The edges of the order: from nodes to those that need one of their services. Services are vertices as well,
 * for indirect needs.
 */
function edgesOf(
  { services }: Pick<Spec, 'services'>,
  groups: ReadonlyMap<string, Group>,
): Map<string, string[]> {
  const edges = new Map<string, string[]>();
  for (const name of [...Object.keys(services), ...groups.keys()]) edges.set(name, []);
  for (const [name, { needs = [] }] of Object.entries(services))
    for (const needed of needs) edges.get(needed)?.push(name);
  for (const [key, group] of groups) {
    edges.get(key)?.push(...group.services);
    const needed = new Set(group.services.flatMap((name) => services[name]?.needs ?? []));
    for (const name of needed) edges.get(name)?.push(key);
  }
  return edges;
}

interface Component {
  readonly members: readonly string[];
  /** Successors of the members outside the component. */
  readonly successors: readonly string[];
}

/** Finds strongly connected components with Tarjan's algorithm. Each comes after all its successors. */
function strongComponents(edges: ReadonlyMap<string, readonly string[]>): Component[] {
  const components: Component[] = [];
  const index = new Map<string, number>();
  const open: string[] = [];
  const visit = (name: string) => {
    let lowest = index.size;
    index.set(name, lowest);
    open.push(name);
    for (const next of edges.get(name) ?? []) {
      if (!index.has(next)) lowest = Math.min(lowest, visit(next));
      else if (open.includes(next)) lowest = Math.min(lowest, index.get(next) ?? lowest);
    }
    if (lowest !== index.get(name)) return lowest;
    const members = open.splice(open.indexOf(name));
    const successors = members.flatMap((member) => edges.get(member) ?? []);
    components.push({ members, successors: successors.filter((next) => !members.includes(next)) });
    return lowest;
  };
  for (const name of edges.keys()) if (!index.has(name)) visit(name);
  return components;
}
