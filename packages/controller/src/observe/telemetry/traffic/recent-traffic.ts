import type { RecentTraffic } from '../storage.js';
import { type Counts, figuresOf } from './counts.js';
import type { Selection } from './period-counts.js';
import { type RecentSlots, slotMs } from './recent-slots.js';
import { RequestSum } from './request-sum.js';

/**
 * The latest requests of each service on each node, and of its backends.
 *
 * @param slots - with one table for each node
 * @param service - only this one; default: all
 * @param knownUntil - the time up to which a node's requests are known
 */
export function recentTraffic(
  slots: RecentSlots,
  { ms, service }: { readonly ms: number; readonly service: string | undefined },
  knownUntil: (node: string) => number,
): RecentTraffic[] {
  const found: RecentTraffic[] = [];
  const sum = new RequestSum();
  for (const node of slots.tables) {
    const until = knownUntil(node);
    const since = Math.ceil((until - ms) / slotMs) * slotMs;
    const seconds = Math.max(1000, until - since) / 1000;
    for (const by of ['all', 'backend'] as const) {
      for (const { service: of, name, counts } of groupsIn(slots, node, since, { by, service })) {
        sum.clear();
        for (const one of counts) sum.add(one);
        const figures = figuresOf(sum, seconds, sum.latencies);
        found.push({ node, service: of, backend: by === 'all' ? null : name, figures });
      }
    }
  }
  return found;
}

interface Group {
  readonly service: string;
  readonly name: string;
  readonly counts: Counts[];
}

function groupsIn(slots: RecentSlots, table: string, since: number, selection: Selection): Iterable<Group> {
  const groups = new Map<string, Group>();
  slots.each(table, since, Number.POSITIVE_INFINITY, selection, (_at, service, name, counts) => {
    const key = `${service}\n${name}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { service, name, counts: [counts] });
    else group.counts.push(counts);
  });
  return groups.values();
}
