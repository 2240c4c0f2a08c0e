import { logPosition, parseLogPosition } from '../../api/log-cursor.js';
import type { LogLine } from '../../api/views/cluster-views.js';
import { findLines, type LogPage, type SearchLogs } from './pages.js';

/** The lines next to one line, each side in order of time. */
export interface ContextLines {
  readonly before: LogPage;
  readonly after: LogPage;
}

/** Finds up to so many lines before and after a line, from the same node, service and source. */
export async function linesAround(
  search: SearchLogs,
  line: LogLine,
  limits: { readonly before: number; readonly after: number },
): Promise<ContextLines> {
  const { node, service, source } = line;
  const same = { node, source, ...(service === '' ? {} : { service }) };
  const [before, after] = await Promise.all([
    findLines(search, { ...same, before: logPosition(line) }, limits.before),
    findLines(search, { ...same, after: logPosition(line), oldest: true }, limits.after),
  ]);
  return { before, after };
}

/** The line at a `logPosition`; undefined if it was deleted, or the caller may not read it. */
export async function lineAt(search: SearchLogs, position: string): Promise<LogLine | undefined> {
  const { at, cursor } = parseLogPosition(position);
  // No cursor sorts between a cursor and the same one with `!` appended.
  const { lines } = await findLines(search, { since: at, before: `${position}!` }, 1);
  return lines.find((line) => line.cursor === cursor);
}
