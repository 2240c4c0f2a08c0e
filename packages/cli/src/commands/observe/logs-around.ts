import { compareLines, type LogLine } from '@shoal/common';
import { linesAround, type SearchLogs } from '@shoal/common/log-search';

/** A line, and whether the search found it or it is only next to such a line. */
export interface LineInContext extends LogLine {
  readonly hit: boolean;
}

/**
 * The hits with up to `count` lines before and after each. A group has consecutive lines of one node, service and
 * source; hits that are close share it. After `stop` has aborted, the remaining hits stand alone.
 */
export async function groupsAround(
  search: SearchLogs,
  hits: readonly LogLine[],
  count: number,
  stop?: AbortSignal,
): Promise<LineInContext[][]> {
  const cursors = new Set(hits.map(({ cursor }) => cursor));
  const groups: LineInContext[][] = [];
  const latest = new Map<string, LineInContext[]>();
  for (const hit of hits) {
    const around = stop?.aborted
      ? undefined
      : await linesAround(search, hit, { before: count, after: count });
    const lines = [...(around?.before.lines ?? []), hit, ...(around?.after.lines ?? [])].map((line) => ({
      ...line,
      hit: cursors.has(line.cursor),
    }));
    const origin = `${hit.node} ${hit.service} ${hit.source}`;
    const group = latest.get(origin) ?? [];
    const last = group.at(-1);
    const added = lines.filter((line) => last === undefined || compareLines(line, last) > 0);
    if (added.length < lines.length) {
      group.push(...added);
    } else {
      groups.push(lines);
      latest.set(origin, lines);
    }
  }
  return groups;
}
