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
  /** Retention may have deleted lines between them. */
  readonly hasGaps?: boolean;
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
  const compare = (inSegment: number, at: number): number => inSegment - number || at - offset;
  const skipTo =
    (next: ReadPosition) =>
    (thrown: unknown): ReadBlocks => {
      if (!isDamage(thrown)) throw thrown;
      logger.error({ reason: thrown.message }, 'log lines left out');
      return { blocks: [], next };
    };
  const end = { segment: place.number, offset: place.bytes };
  const read = (bytes: number): Promise<ReadBlocks | undefined> =>
    withPieces({ ...place, bytes }, from, async (inFile) => {
      const pieces = inFile.filter((piece) => compare(piece.segment ?? place.number, piece.end) > 0);
      const piece = pieces.find(({ received }) => received >= receivedSince) ?? pieces.at(-1);
      if (piece === undefined) return undefined;
      const next = { segment: piece.segment ?? place.number, offset: piece.end };
      if (piece.received < receivedSince) return { blocks: [], next };
      return piece
        .read({ receivedSince })
        .then(
          (all) => ({ blocks: all.filter((block) => compare(block.segment, block.offset) >= 0), next }),
          skipTo(next),
        );
    }).catch(skipTo(end));
  const found = (await read(Math.min(place.bytes, from + windowBytes))) ?? (await read(place.bytes));
  // Meanwhile, its lines may have been merged into a later pack.
  if (!journal.segments.includes(segment))
    return readAfter(journal, { segment: number, offset }, logger, receivedSince);
  return { ...(found ?? { blocks: [], next: end }), hasGaps: segment.thinned !== undefined };
}
