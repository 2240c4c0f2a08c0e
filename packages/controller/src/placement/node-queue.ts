import type { Occupancy } from './occupancy.js';
import type { Criterion } from './question.js';

/** Differences between two nodes, most important first. Negative: the first is the better place. */
const preferences: readonly (readonly [Criterion, (a: Occupancy, b: Occupancy) => number])[] = [
  ['services', (a, b) => a.services - b.services],
  ['memory', (a, b) => b.freeBytes - a.freeBytes],
  ['name', (a, b) => (a.host.name < b.host.name ? -1 : 1)],
];

/** Sorts nodes so that the best place for another instance comes first. */
export function byPreference(a: Occupancy, b: Occupancy): number {
  for (const [, difference] of preferences) {
    const found = difference(a, b);
    if (found !== 0) return found;
  }
  return 0;
}

/** Nodes in the order in which a service should use them, or give them up. */
export class NodeQueue {
  /** The next node of each group is its last. */
  readonly #groups = new Map<string, Occupancy[]>();
  readonly #order: (a: Occupancy, b: Occupancy) => number;

  /** `groupOf`: nodes whose `weight` is always the same. */
  constructor(
    nodes: readonly Occupancy[],
    groupOf: (node: Occupancy) => string,
    order: (a: Occupancy, b: Occupancy) => number,
  ) {
    this.#order = order;
    for (const node of nodes.toSorted(order).reverse()) {
      const group = this.#groups.get(groupOf(node)) ?? [];
      group.push(node);
      this.#groups.set(groupOf(node), group);
    }
  }

  /** The next node: the lowest `weight` first. With it, what decided against the one after it. */
  peek(
    weight: (node: Occupancy) => number,
  ): { readonly node: Occupancy; readonly by: Criterion } | undefined {
    const [node, next] = [...this.#groups.values()]
      .flatMap((group) => group.slice(-2))
      .sort((a, b) => weight(a) - weight(b) || this.#order(a, b));
    if (node === undefined) return undefined;
    if (next === undefined) return { node, by: 'only' };
    if (weight(node) !== weight(next)) return { node, by: 'site' };
    return { node, by: preferences.find(([, difference]) => difference(node, next) !== 0)?.[0] ?? 'name' };
  }

  /** Removes the node that `peek` returned. */
  take(node: Occupancy): void {
    for (const group of this.#groups.values()) if (group.at(-1) === node) group.pop();
  }
}
