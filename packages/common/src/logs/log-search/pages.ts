import type { TelemetryOperations } from '../../api/operations/telemetry-operations.js';

type SearchInput = TelemetryOperations['log.search']['input'];

/** An answer of `log.search`. Its lines are in order of time. */
export type LogPage = TelemetryOperations['log.search']['output'];

/** Calls `log.search`. */
export type SearchLogs = (input: SearchInput) => Promise<LogPage>;

/** What to search for, and from which end. */
export type LogSearch = Omit<SearchInput, 'limit'>;

/** The most lines that one call returns. */
const pageLines = 10_000;

/**
 * Continues a search until it has `limit` lines or reaches its end. A page can be short or empty, because the
 * controller stops after 15 s or 8 MiB. The next page is only requested when the caller asks for it.
 */
export async function* searchPages(
  search: SearchLogs,
  query: LogSearch,
  limit: number,
): AsyncGenerator<LogPage> {
  let position = {};
  for (let left = limit; left > 0;) {
    const page = await search({ ...query, ...position, limit: Math.min(left, pageLines) });
    yield page;
    if (page.next === undefined) return;
    left -= page.lines.length;
    position = query.oldest ? { after: page.next } : { before: page.next };
  }
}

/** All pages of a search as one. `onProgress` gets what was found so far, before each further call. */
export async function findLines(
  search: SearchLogs,
  query: LogSearch,
  limit: number,
  onProgress?: (found: LogPage) => void,
): Promise<LogPage> {
  let found: LogPage = { lines: [], truncated: false };
  for await (const page of searchPages(search, query, limit)) {
    const lines = query.oldest ? [...found.lines, ...page.lines] : [...page.lines, ...found.lines];
    found = { ...page, lines, ...missingIn([found, page]) };
    if (page.next !== undefined && lines.length < limit) onProgress?.(found);
  }
  return found;
}

/** The controllers that didn't answer in any of these pages. */
export function missingIn(pages: readonly Pick<LogPage, 'missing'>[]): Pick<LogPage, 'missing'> {
  const missing = [...new Set(pages.flatMap((page) => page.missing ?? []))];
  return missing.length === 0 ? {} : { missing };
}
