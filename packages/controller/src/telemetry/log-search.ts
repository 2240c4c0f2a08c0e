import type { LogLine } from '@shoal/common';
import { blocksOf, type PlacedBlock, recordsOf } from './block.js';
import type { Journal } from './journal.js';
import type { JournalSet } from './journal-set.js';
import { createLineMatcher } from './line-matcher.js';
import { compareLines, fitsNode, linesOf, type StoredLine } from './log-line.js';
import { Newest } from './newest.js';
import type { Segment } from './segment.js';
import type { FoundLines, LogQuery } from './storage.js';
import { Turns } from './turns.js';

const defaultLimit = 200;
/** Time limit of a search, ms. After that, the result is marked as truncated. */
const longestSearchMs = 15_000;
/** Size limit of a result as JSON, well below the 16 MiB of a gRPC message. */
const longestAnswerBytes = 8 * 1024 * 1024;

interface Place {
  readonly node: string;
  readonly journal: Journal<StoredLine>;
  readonly segment: Readonly<Segment>;
}

interface Search {
  readonly query: LogQuery;
  readonly matcher: ReturnType<typeof createLineMatcher> | undefined;
  readonly newest: Newest<LogLine>;
}

function placesOf(journals: JournalSet<StoredLine>, query: LogQuery): Place[] {
  const { since = Number.NEGATIVE_INFINITY, until = Number.POSITIVE_INFINITY } = query;
  const places: Place[] = [];
  for (const node of journals.nodes.filter((name) => fitsNode(name, query))) {
    const journal = journals.get(node);
    if (journal === undefined) continue;
    for (const segment of journal.segments) {
      if (segment.max >= since && segment.min <= until) places.push({ node, journal, segment });
    }
  }
  return places.sort((a, b) => b.segment.max - a.segment.max);
}

/** Whether nothing up to the time `max` can be among the newest lines any more. */
function tooOld(newest: Newest<LogLine>, max: number): boolean {
  return newest.full && newest.least !== undefined && max < newest.least.at;
}

/**
 * Whether the block can contain matching lines, judging by its times and by whether the names occur in it.
 */
function mayHold(data: Buffer, block: PlacedBlock, { query, newest }: Search): boolean {
  const { min, max } = block.header;
  if (query.since !== undefined && max < query.since) return false;
  if (query.until !== undefined && min > query.until) return false;
  if (tooOld(newest, max)) return false;
  const payload = data.subarray(block.payloadStart, block.end);
  const occurs = (name: string | undefined): boolean =>
    name === undefined || payload.includes(JSON.stringify(name));
  return occurs(query.service) && occurs(query.source) && (query.within?.services?.some(occurs) ?? true);
}

function searchBlock(data: Buffer, block: PlacedBlock, place: Place, search: Search): void {
  const { query, matcher, newest } = search;
  const least = newest.full ? newest.least : undefined;
  const candidates = linesOf(
    place.node,
    { ...block, segment: place.segment.number },
    recordsOf<StoredLine>(data, block),
    least === undefined ? query : { ...query, since: least.at },
  );
  const matches = matcher?.(candidates);
  candidates.forEach((line, index) => {
    if (matches === undefined || matches[index] === true) newest.add(line);
  });
}

/**
 * Returns the newest `limit` matching lines, oldest first; fewer if they are long. Segments and their blocks
 * are searched from the latest to the earliest, until no remaining line can be newer than those found.
 */
export async function searchLogs(journals: JournalSet<StoredLine>, query: LogQuery): Promise<FoundLines> {
  const limit = query.limit ?? defaultLimit;
  const newest = newestLines(limit);
  const matcher = query.grep === undefined ? undefined : createLineMatcher(query.grep);
  const search: Search = { query, matcher, newest };
  const startedAt = performance.now();
  const turns = new Turns();
  let outOfTime = false;
  for (const place of placesOf(journals, query)) {
    if (outOfTime || tooOld(newest, place.segment.max)) break;
    const data = await place.journal.read(place.segment);
    const blocks = [...blocksOf(data, false)].sort((a, b) => b.header.max - a.header.max);
    for (const block of blocks) {
      if (mayHold(data, block, search)) searchBlock(data, block, place, search);
      if (!turns.isOver) continue;
      await turns.next();
      outOfTime = performance.now() - startedAt > longestSearchMs;
      if (outOfTime) break;
    }
  }
  return resultOf(newest, limit, outOfTime);
}

/** Combines the results of several storages, which have no line in common. */
export function mergeSearches(results: readonly FoundLines[], limit: number = defaultLimit): FoundLines {
  const cut = results.filter(({ truncated }) => truncated);
  // Before the first line of a truncated result, there would be gaps.
  const first = cut
    .flatMap(({ lines }) => lines.slice(0, 1))
    .sort(compareLines)
    .at(-1);
  const newest = newestLines(limit);
  for (const line of results.flatMap(({ lines }) => lines))
    if (first === undefined || compareLines(line, first) >= 0) newest.add(line);
  return resultOf(newest, limit, cut.length > 0);
}

function newestLines(limit: number): Newest<LogLine> {
  return new Newest<LogLine>({
    limit: limit + 1,
    size: longestAnswerBytes,
    compare: compareLines,
    sizeOf: (line) => Buffer.byteLength(JSON.stringify(line)),
  });
}

function resultOf(newest: Newest<LogLine>, limit: number, isCut: boolean): FoundLines {
  const lines = newest.sorted();
  const truncated = lines.length > limit || newest.overflowed || isCut;
  return { lines: lines.slice(-limit), truncated };
}
