import { type LogPosition, parseLogPosition } from '@shoal/common';
import type { FoundLines, LogQuery } from '../storage.js';
import { Hits } from './hits.js';
import { createLineFilter } from './line-filter.js';
import { ask, questionTo, type ScanDeps, scan, segmentsOf } from './scan.js';

/**
 * Returns the newest `limit` matching lines, or the oldest; fewer if they are long. Segments are searched from the most
 * promising one on, until no remaining line can be better than those found.
 */
export async function searchLogs(deps: ScanDeps, query: LogQuery): Promise<FoundLines> {
  // An invalid query is refused even if there are no lines.
  createLineFilter(query);
  const hits = new Hits(query);
  const segments = hits.promising(segmentsOf(deps, query), ({ segment }) => segment);
  const unsearched = await scan(
    deps,
    segments,
    (segment) => hits.mayBeAmong(segment),
    async (segment) => {
      const { lines } = await ask(
        deps,
        'search',
        questionTo(segment, { ...query, ...hits.period }),
        segments.length,
      );
      for (const line of lines) hits.add(line);
    },
  );
  return hits.result(unsearched === undefined ? [] : [hits.edgeBefore(unsearched.segment)]);
}

/** Combines the results of several storages, which have no line in common. */
export function mergeSearches(results: readonly FoundLines[], query: LogQuery): FoundLines {
  const hits = new Hits(query);
  for (const { lines } of results) for (const line of lines) hits.add(line);
  const cut = results.filter(({ truncated }) => truncated);
  // A result has no `next` if another search wouldn't get further.
  const edges = cut.flatMap(({ next, lines }): LogPosition[] =>
    next === undefined ? lines.slice(0, 1) : [parseLogPosition(next)],
  );
  const merged = hits.result(edges);
  return edges.length < cut.length ? { lines: merged.lines, truncated: true } : merged;
}
