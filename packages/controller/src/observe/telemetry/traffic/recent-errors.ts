import { getOrAdd } from '@shoal/common';
import type { RecentCounts } from '../storage.js';
import { type Dimension, isLinkDivision } from './period-counts.js';
import { type RecentSlots, slotMs } from './recent-slots.js';

interface Place {
  readonly node: string;
  readonly service: string;
  readonly by: Dimension;
}

/** `listed` divisions are returned, for the services that have rows in a `watched` one. */
export interface ErrorDivisions {
  readonly watched: readonly Dimension[];
  readonly listed: readonly Dimension[];
}

/**
 * The latest requests of some services on each node, or of their backends or links, in several periods.
 *
 * @param slots - with one table for each node
 * @param knownUntil - the time up to which a node's requests are known
 */
export function recentErrors(
  slots: RecentSlots,
  services: ReadonlySet<string>,
  { watched, listed }: ErrorDivisions,
  periodsMs: readonly number[],
  knownUntil: (node: string) => number,
): readonly (readonly RecentCounts[])[] {
  const found = periodsMs.map((): RecentCounts[] => []);
  for (const node of services.size === 0 ? [] : slots.tables) {
    const starts = periodsMs.map((ms) => Math.ceil((knownUntil(node) - ms) / slotMs) * slotMs);
    const own = new Set<string>();
    for (const by of watched)
      slots.each(node, Math.min(...starts), Number.POSITIVE_INFINITY, { by }, (_at, service) => {
        if (services.has(service)) own.add(service);
      });
    for (const service of own) {
      for (const by of listed) addCounts(found, slots, { node, service, by }, starts);
    }
  }
  return found;
}

function addCounts(
  found: readonly RecentCounts[][],
  slots: RecentSlots,
  { node, service, by }: Place,
  starts: readonly number[],
): void {
  const sums = new Map<string, { requests: number; errors: number }[]>();
  const since = Math.min(...starts);
  slots.each(node, since, Number.POSITIVE_INFINITY, { by, service }, (at, _service, name, counts) => {
    const sum = getOrAdd(sums, name, () => starts.map(() => ({ requests: 0, errors: 0 })));
    sum.forEach((of, period) => {
      if (at < (starts[period] ?? 0)) return;
      of.requests += counts.requests;
      of.errors += counts.errors;
    });
  });
  for (const [name, sum] of sums) {
    const backend = by === 'all' ? null : name;
    const link = isLinkDivision(by) && { link: by };
    sum.forEach((figures, period) => {
      if (figures.requests > 0) found[period]?.push({ node, service, backend, ...link, figures });
    });
  }
}
