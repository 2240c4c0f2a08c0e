import { fieldsOfLine, type LogLine } from '@shoal/common/log-threads';
import type { BlockHeader } from './block.js';
import type { JournalRecord } from './new-blocks.js';
import type { CompressedLines } from './packs/compressed-lines.js';
import type { ReceivedLine } from './storage.js';

/** Longest stored line, in characters; agents already cut lines at 64 KiB. */
export const longestLine = 65_536;
/** How far a line's time can be after its arrival, ms. Otherwise, it would stay the newest line until then. */
const mostAheadMs = 300_000;

/** The stored form of a line. Its parser finds more fields when they are needed. */
export type StoredLine<Text = string> = readonly [
  sequence: number,
  at: number,
  service: string,
  source: string,
  line: Text,
  fields?: Readonly<Record<string, string>> | undefined,
  parser?: string,
];

/** A line on its way to the disk. */
export type NewLine = StoredLine<ReceivedLine['line']>;

/** What the journals of logs store. */
export type LogItem = NewLine | CompressedLines;

/** The lines of a new block. Compressed ones are its only record. */
export function contentOf(records: readonly JournalRecord<LogItem>[]): NewLine[] | CompressedLines {
  const first = records[0]?.item;
  return first !== undefined && 'text' in first ? first : records.map(({ item }) => item as NewLine);
}

/** An invalid or future time is replaced by the current one. Both are ms since the epoch. */
export function storedTime(at: number, now: number): number {
  return Number.isSafeInteger(at) && at > 0 && at <= now + mostAheadMs ? at : now;
}

/** Converts a record to its stored form. */
export function toJournalRecord(record: ReceivedLine, now: number): JournalRecord<NewLine> {
  const { sequence, atMs, service, source, fields, parser } = record;
  const at = storedTime(atMs, now);
  const line = record.line.length > longestLine ? textOf(record.line).slice(0, longestLine) : record.line;
  return { sequence, at, item: [sequence, at, service, source, line, fields, parser ?? ''] };
}

/** Invalid UTF-8 becomes U+FFFD. */
export function textOf(line: ReceivedLine['line']): string {
  return typeof line === 'string' ? line : line.data.toString('utf8', line.start, line.start + line.length);
}

/** The line as a search would find it. */
export function decoded([sequence, at, service, source, line, fields, parser = '']: NewLine): StoredLine {
  return [sequence, at, service, source, textOf(line), fields, parser];
}

/** Whether a line was stored with fields. They needn't occur in its text. */
export function hasOwnFields(stored: StoredLine<unknown>): boolean {
  for (const _name in stored[5]) return true;
  return false;
}

/** All fields of a line. */
export function fieldsOf(stored: StoredLine): LogLine['fields'] {
  const [, , , , line, own, parser] = stored;
  if (!parser) return own ?? {};
  const parsed = fieldsOfLine(parser, line);
  return hasOwnFields(stored) ? { ...own, ...parsed } : parsed;
}

/** The lines of one batch. */
export interface LineBlock {
  readonly header: Pick<BlockHeader, 'spool' | 'shared' | 'received'>;
  /** Where it was written. That doesn't change when the segment is packed. */
  readonly segment: number;
  readonly offset: number;
  readonly lines: readonly StoredLine[];
  /** The index of each line in the block. Needed if lines were left out, see `Wanted`. */
  readonly indexes?: readonly number[];
}

/** A line and where it is. */
export interface PlacedLine {
  readonly stored: StoredLine;
  readonly block: LineBlock;
  /** In the block. */
  readonly index: number;
}

/**
 * The position of a line: segment, block, index in the block, node. With several controllers, it is the position
 * in the node's spool, which is the same on all of them. See `cursorSeries` for the order.
 */
export function cursorOf(node: string, { stored: [sequence], block, index }: PlacedLine): string {
  const { header, segment, offset } = block;
  if (header.shared) return `s${header.spool}:${String(sequence).padStart(16, '0')}@${node}`;
  const place = [
    String(segment).padStart(10, '0'),
    String(offset).padStart(10, '0'),
    String(index).padStart(6, '0'),
  ];
  return `${place.join('.')}@${node}`;
}

/** A line as operations return it. */
export function logLineOf(node: string, placed: PlacedLine): LogLine {
  const [, at, service, source, line] = placed.stored;
  return { node, service, source, at, line, fields: fieldsOf(placed.stored), cursor: cursorOf(node, placed) };
}
