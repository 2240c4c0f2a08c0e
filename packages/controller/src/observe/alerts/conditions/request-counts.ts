import { getOrAdd, groupBy } from '@shoal/common';
import type { LinkDivision, RecentCounts } from '../../telemetry/storage.js';

export interface RequestCount {
  readonly requests: number;
  readonly errors: number;
}

/** The requests of one service, node or backend in each period, shortest period first. */
export type RequestCounts = readonly RequestCount[];

/** Divides the traffic of each period by service. */
export function byService(
  traffic: readonly (readonly RecentCounts[])[],
): ReadonlyMap<string, readonly (readonly RecentCounts[])[]> {
  const services = new Map<string, RecentCounts[][]>();
  for (const [period, rows] of traffic.entries()) {
    for (const row of rows) {
      const known = getOrAdd(services, row.service, () => traffic.map(() => []));
      known[period]?.push(row);
    }
  }
  return services;
}

/** Adds up requests by name. Rows without a name are left out. */
export function countBy(
  traffic: readonly (readonly RecentCounts[])[],
  nameOf: (row: RecentCounts) => string | undefined,
): ReadonlyMap<string, RequestCounts> {
  const counts = new Map<string, { requests: number; errors: number }[]>();
  for (const [period, rows] of traffic.entries()) {
    for (const row of rows) {
      const name = row.figures.requests === 0 ? undefined : nameOf(row);
      if (name === undefined) continue;
      const known = getOrAdd(counts, name, () => traffic.map(() => ({ requests: 0, errors: 0 })));
      const count = known[period];
      if (count === undefined) continue;
      count.requests += row.figures.requests;
      count.errors += row.figures.errors;
    }
  }
  return counts;
}

/** The sum of several counts. */
export function addCounts(all: Iterable<RequestCounts>): RequestCounts {
  const sum: { requests: number; errors: number }[] = [];
  for (const counts of all) {
    for (const [period, { requests, errors }] of counts.entries()) {
      const before = sum[period] ?? { requests: 0, errors: 0 };
      sum[period] = { requests: before.requests + requests, errors: before.errors + errors };
    }
  }
  return sum;
}

/**
 * The count of the shortest period with enough requests, if too many of them failed. Short periods show a
 * problem, and its end, sooner.
 */
export function failingCount(
  counts: RequestCounts,
  { errorRate, minRequests }: { readonly errorRate: number; readonly minRequests: number },
): RequestCount | undefined {
  const judged = counts.find(({ requests }) => requests >= minRequests);
  return judged !== undefined && judged.errors / judged.requests > errorRate ? judged : undefined;
}

/** A link on which too many calls or connections fail. */
export interface FailingLink {
  readonly caller: string;
  readonly service: string;
  readonly by: LinkDivision;
  readonly count: RequestCount;
  /** The caller's nodes that have counted errors. */
  readonly nodes: readonly string[];
}

/** Judges each link by the calls from all nodes. The one with most errors comes first. */
export function failingLinks(
  links: readonly (readonly RecentCounts[])[],
  limits: Parameters<typeof failingCount>[1],
): FailingLink[] {
  const keyOf = ({ service, backend, link }: RecentCounts) => `${service} ${backend} ${link}`;
  const failed = groupBy(links.at(-1)?.filter(({ figures }) => figures.errors > 0) ?? [], keyOf);
  return [...countBy(links, keyOf)]
    .flatMap(([key, counts]): FailingLink | [] => {
      const rows = failed.get(key) ?? [];
      const [{ service: caller = '', backend: service, link: by } = {}] = rows;
      const count = failingCount(counts, limits);
      return count && service && by
        ? { caller, service, by, count, nodes: rows.map(({ node }) => node).sort() }
        : [];
    })
    .sort((a, b) => b.count.errors - a.count.errors);
}
