import { getOrAdd, type TrafficFigures } from '@shoal/common';
import type { GroupsOf, RecentTraffic } from '../storage.js';
import { type Counts, figuresOf } from './counts.js';
import { isLinkDivision, linkDivisions, type Selection } from './period-counts.js';
import { type RecentSlots, slotMs } from './recent-slots.js';
import { RequestSum } from './request-sum.js';

interface Period {
  readonly ms: number;
  /** Default: all services. */
  readonly service?: string | undefined;
  readonly withLinks?: boolean;
}

/**
 * The latest requests of each service on each node, and of its backends.
 *
 * @param slots - with one table for each node
 * @param knownUntil - the time up to which a node's requests are known
 */
export function recentTraffic(
  slots: RecentSlots,
  period: Period,
  knownUntil: (node: string) => number,
): RecentTraffic[] {
  const sum = new RequestSum();
  return Array.from(recentRows(slots, period, knownUntil), ({ node, service, backend, counts, seconds }) => {
    sum.clear();
    for (const one of counts) sum.add(one);
    return { node, service, backend, figures: figuresOf(sum, seconds, sum.latencies) };
  });
}

/** The same requests, added up in groups. */
export function recentSums(
  slots: RecentSlots,
  ms: number,
  knownUntil: (node: string) => number,
  groupsOf: GroupsOf,
  withLinks = false,
): Map<string, TrafficFigures> {
  const groups = new Map<string, Row[]>();
  for (const row of recentRows(slots, { ms, withLinks }, knownUntil))
    for (const name of groupsOf(row.node, row.service, row.backend, row.link))
      getOrAdd(groups, name, () => []).push(row);
  const sum = new RequestSum();
  const figures = new Map<string, TrafficFigures>();
  for (const [name, rows] of groups) {
    sum.clear();
    // The period's length differs between nodes.
    let perSecond = 0;
    for (const { counts, seconds } of rows) {
      for (const one of counts) {
        sum.add(one);
        perSecond += one.requests / seconds;
      }
    }
    figures.set(name, figuresOf(sum, sum.requests / perSecond, sum.latencies));
  }
  return figures;
}

interface Row extends Omit<RecentTraffic, 'figures'> {
  readonly counts: readonly Counts[];
  readonly seconds: number;
}

function* recentRows(
  slots: RecentSlots,
  { ms, service, withLinks }: Period,
  knownUntil: (node: string) => number,
): Iterable<Row> {
  for (const node of slots.tables) {
    const until = knownUntil(node);
    const since = Math.ceil((until - ms) / slotMs) * slotMs;
    const seconds = Math.max(1000, until - since) / 1000;
    for (const by of ['all', 'backend', ...(withLinks ? linkDivisions : [])] as const) {
      const link = isLinkDivision(by) && { link: by };
      for (const { service: of, name, counts } of groupsIn(slots, node, since, { by, service }))
        yield { node, service: of, backend: by === 'all' ? null : name, ...link, counts, seconds };
    }
  }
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
