import type { Logger, LogLine } from '@shoal/common';
import type { Journal } from './journal.js';
import type { JournalSet } from './journal-set.js';
import { type LineBlock, type LogItem, logLineOf } from './log-line.js';
import { endOf, type ReadPosition, readAfter } from './read-in-order.js';
import { BoundedHeap } from './search/bounded-heap.js';
import { createLineFilter, fitsNode } from './search/line-filter.js';
import type { LogQuery } from './storage.js';
import { TimeSlicer } from './time-slicer.js';

/** Lines that arrived together. */
export interface Arrival {
  /** How long after the start of the period, ms. */
  readonly afterMs: number;
  readonly lines: readonly LogLine[];
}

/** The next batch of a node. */
interface Head {
  readonly node: string;
  readonly block: LineBlock;
  /** ms since the epoch; never earlier than the batch before it. */
  readonly received: number;
  readonly rest: AsyncIterator<LineBlock>;
}

/** The batches that arrived since a time, up to `end`. */
async function* blocksSince(
  journal: Journal<LogItem>,
  since: number,
  end: ReadPosition,
  logger: Logger,
): AsyncGenerator<LineBlock> {
  const isBeforeEnd = ({ segment, offset }: ReadPosition): boolean =>
    (segment - end.segment || offset - end.offset) < 0;
  for (let position: ReadPosition = { segment: 0, offset: 0 }; isBeforeEnd(position);) {
    const read = await readAfter(journal, position, logger, since);
    if (read === undefined) return;
    yield* read.blocks.filter((block) => block.header.received >= since && isBeforeEnd(block));
    position = read.next;
  }
}

/**
 * Matching lines that the controller received since a time, in the order in which they arrived, like a follower
 * gets them. `since`: ms since the epoch.
 */
export async function* arrivedLines(
  { journals, logger }: { readonly journals: JournalSet<LogItem>; readonly logger: Logger },
  query: LogQuery,
  since: number,
): AsyncGenerator<Arrival> {
  const filter = createLineFilter(query);
  const heads = new BoundedHeap<Head>({
    limit: Number.POSITIVE_INFINITY,
    size: 0,
    sizeOf: () => 0,
    compare: (a, b) => a.received - b.received,
  });
  const advance = async ({ node, rest, received }: Omit<Head, 'block'>): Promise<void> => {
    const { done, value: block } = await rest.next();
    if (!done) heads.add({ node, rest, block, received: Math.max(received, block.header.received) });
  };
  const sources = journals.entries
    .filter(([node]) => fitsNode(node, query))
    .map(([node, journal]) => ({
      node,
      received: since,
      rest: blocksSince(journal, since, endOf(journal), logger),
    }));
  for (const source of sources) await advance(source);
  const slicer = new TimeSlicer();
  for (let head = heads.takeLeast(); head !== undefined; head = heads.takeLeast()) {
    const { node, block, received } = head;
    yield {
      afterMs: received - since,
      lines: filter.select(node, [block]).map((placed) => logLineOf(node, placed)),
    };
    if (slicer.isOver) await slicer.next();
    await advance(head);
  }
}
