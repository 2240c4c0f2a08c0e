import type { LogLine } from '@shoal/common';
import { blockAt, blocksOf, recordsOf } from './block.js';
import type { Journal } from './journal.js';
import type { JournalSet } from './journal-set.js';
import { createLineMatcher } from './line-matcher.js';
import { fitsNode, linesOf, type StoredLine } from './log-line.js';
import type { Segment } from './segment.js';
import type { LogQuery } from './storage.js';
import { Turns } from './turns.js';

/** Lines that arrived together. */
export interface Arrival {
  /** How long after the start of the period, ms. */
  readonly afterMs: number;
  readonly lines: readonly LogLine[];
}

interface Place {
  readonly node: string;
  readonly journal: Journal<StoredLine>;
  readonly segment: Readonly<Segment>;
  readonly offset: number;
  readonly end: number;
  /** When it arrived, ms since the epoch; never earlier than the block before it. */
  readonly received: number;
}

async function placesOf(journals: JournalSet<StoredLine>, query: LogQuery, since: number): Promise<Place[]> {
  const places: Place[] = [];
  const turns = new Turns();
  for (const name of journals.nodes.filter((node) => fitsNode(node, query))) {
    const journal = journals.get(name);
    let received = since;
    for (const segment of (journal?.segments ?? []).map((found) => ({ ...found }))) {
      if (journal === undefined || segment.received < since) continue;
      for (const { header, offset, end } of blocksOf(await journal.read(segment), false)) {
        if (header.received < since) continue;
        received = Math.max(received, header.received);
        places.push({ node: name, journal, segment, offset, end, received });
      }
      if (turns.isOver) await turns.next();
    }
  }
  return places.sort((a, b) => a.received - b.received);
}

/**
 * Matching lines that the controller received since a time, in the order in which they arrived, like a follower
 * gets them. `since`: ms since the epoch.
 */
export async function* arrivedLines(
  journals: JournalSet<StoredLine>,
  query: LogQuery,
  since: number,
): AsyncGenerator<Arrival> {
  const matcher = query.grep === undefined ? undefined : createLineMatcher(query.grep);
  for (const { node, journal, segment, offset, end, received } of await placesOf(journals, query, since)) {
    const data = await journal.read(segment, offset, end);
    const block = blockAt(data, 0, false);
    if (block === undefined) continue;
    const place = { header: block.header, segment: segment.number, offset };
    const lines = linesOf(node, place, recordsOf<StoredLine>(data, block), query);
    const matches = matcher?.(lines);
    yield { afterMs: received - since, lines: lines.filter((_, index) => matches?.[index] ?? true) };
  }
}
