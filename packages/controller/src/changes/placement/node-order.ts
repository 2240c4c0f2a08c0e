import type { Criterion } from './model.js';
import type { Occupancy } from './occupancy.js';

/** A node in the order in which a service uses nodes, or gives them up. */
export interface RankedNode {
  readonly node: Occupancy;
  readonly group: string;
  /** The weight of its group when its turn comes. */
  readonly weight: number;
}

/** Sorts nodes so that the best place for another instance comes first. */
export function byPreference(a: Occupancy, b: Occupancy): number {
  return a.services - b.services || b.freeBytes - a.freeBytes || (a.host.name < b.host.name ? -1 : 1);
}

/** Sorts nodes by the weight of their group, which grows by one with each of its nodes, and then by `order`. */
export function roundRobin(
  nodes: readonly Occupancy[],
  groupOf: (node: Occupancy) => string,
  firstWeight: (node: Occupancy) => number,
  order: (a: Occupancy, b: Occupancy) => number,
): RankedNode[] {
  const weights = new Map<string, number>();
  const ranked = nodes.toSorted(order).map((node) => {
    const group = groupOf(node);
    const weight = weights.get(group) ?? firstWeight(node);
    weights.set(group, weight + 1);
    return { node, group, weight };
  });
  return ranked.sort((a, b) => a.weight - b.weight);
}

/** For each turn, the most important criterion by which its node is better than one of the later ones. */
export function criteriaOf(
  ranked: readonly RankedNode[],
  isRecent: (node: Occupancy) => boolean,
): Criterion[] {
  const groups = new Set<string>();
  const groupsByWeight = new Map<number, number>();
  let hasRecent = false;
  let mostServices = 0;
  let leastFreeBytes = Number.POSITIVE_INFINITY;
  const criteria = ranked.toReversed().map(({ node, group, weight }, later): Criterion => {
    groups.add(group);
    const equals = (groupsByWeight.get(weight) ?? 0) + 1;
    groupsByWeight.set(weight, equals);
    hasRecent ||= isRecent(node);
    mostServices = Math.max(mostServices, node.services);
    leastFreeBytes = Math.min(leastFreeBytes, node.freeBytes);
    if (later === 0) return 'only';
    if (equals < groups.size) return 'site';
    if (hasRecent && !isRecent(node)) return 'uptime';
    if (node.services < mostServices) return 'services';
    return node.freeBytes > leastFreeBytes ? 'memory' : 'name';
  });
  return criteria.reverse();
}
