import type { Logger } from '@shoal/common';
import type { Journal } from './journal.js';
import type { LineBlock, LogItem } from './log-line.js';
import { isDamage } from './packs/pack-file.js';
import { withPieces } from './packs/pieces.js';

/** A place between two batches in the lines of a node. It stays valid across restarts and packing. */
export interface ReadPosition {
  readonly segment: number;
  readonly offset: number;
}

/** Batches in order of arrival, and the position after them. */
export interface ReadBlocks {
  readonly blocks: readonly LineBlock[];
  readonly next: ReadPosition;
}

/** A first attempt reads this much of an unpacked segment. It is only too little for a huge batch. */
const windowBytes = 512 * 1024;

/** The position after all lines that a journal has now. */
export function endOf(journal: Journal<LogItem>): ReadPosition {
  const last = journal.segments.at(-1);
  return { segment: last?.number ?? 0, offset: last?.bytes ?? 0 };
}

/**
 * The next batches after a position, a few hundred KiB of them; undefined if there are none. Deleted lines are
 * skipped, and so are damaged ones, which is logged. `receivedSince`: earlier batches can be skipped too.
 */
export async function readAfter(
  journal: Journal<LogItem>,
  { segment: number, offset }: ReadPosition,
  logger: Logger,
  receivedSince = 0,
): Promise<ReadBlocks | undefined> {
  const segment = journal.segments.find(
    (one) =>
      one.received >= receivedSince && (one.number === number ? offset < one.bytes : one.number > number),
  );
  if (segment === undefined) return undefined;
  const place = journal.placeOf(segment);
  const from = segment.number === number ? offset : 0;
  const skipTo =
    (end: number) =>
    (thrown: unknown): ReadBlocks => {
      if (!isDamage(thrown)) throw thrown;
      logger.error({ reason: thrown.message }, 'log lines left out');
      return { blocks: [], next: { segment: place.number, offset: end } };
    };
  const read = (bytes: number): Promise<ReadBlocks | undefined> =>
    withPieces({ ...place, bytes }, from, async (pieces) => {
      const piece = pieces.find(({ received }) => received >= receivedSince) ?? pieces.at(-1);
      if (piece === undefined) return undefined;
      const next = { segment: place.number, offset: piece.end };
      if (piece.received < receivedSince) return { blocks: [], next };
      return piece
        .read({ receivedSince })
        .then((all) => ({ blocks: all.filter((block) => block.offset >= from), next }), skipTo(piece.end));
    }).catch(skipTo(place.bytes));
  const found = (await read(Math.min(place.bytes, from + windowBytes))) ?? (await read(place.bytes));
  return found ?? { blocks: [], next: { segment: place.number, offset: place.bytes } };
}
