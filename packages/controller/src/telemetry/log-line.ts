import type { LogLine, LogRecord__Output } from '@shoal/common';
import { holds } from './holdings.js';
import type { StoredBatch } from './journal.js';
import type { JournalRecord } from './new-blocks.js';
import type { LogQuery } from './storage.js';

/** Longest stored line, in characters; agents already cut lines at 64 KiB. */
const longestLine = 65_536;

/** The stored form of a line: sequence, time, service, source, line, and fields if there are any. */
export type StoredLine = readonly [
  sequence: number,
  at: number,
  service: string,
  source: string,
  line: string,
  fields?: Readonly<Record<string, string>>,
];

/** Converts a record to its stored form. An invalid time is replaced by the current one. */
export function toJournalRecord(record: LogRecord__Output, now: number): JournalRecord<StoredLine> {
  const at = Number.isSafeInteger(record.atMs) && record.atMs > 0 ? record.atMs : now;
  const line = record.line.length > longestLine ? record.line.slice(0, longestLine) : record.line;
  const hasFields = Object.keys(record.fields).length > 0;
  const item: StoredLine = hasFields
    ? [record.sequence, at, record.service, record.source, line, record.fields]
    : [record.sequence, at, record.service, record.source, line];
  return { sequence: record.sequence, at, text: JSON.stringify(item), item };
}

/** Where a block of lines is. */
export type BlockPlace = Omit<StoredBatch<StoredLine>, 'records'>;

/**
 * The position of a line: segment, block, index in the block, node. With several controllers, it is the position
 * in the node's spool, which is the same on all of them. See `cursorSeries` for the order.
 */
function cursorOf(
  node: string,
  { header, segment, offset }: BlockPlace,
  index: number,
  sequence: number,
): string {
  if (header.shared) return `s${header.spool}:${String(sequence).padStart(16, '0')}@${node}`;
  const place = [
    String(segment).padStart(10, '0'),
    String(offset).padStart(10, '0'),
    String(index).padStart(6, '0'),
  ];
  return `${place.join('.')}@${node}`;
}

/** The lines of a block that match a query, except for its pattern and node. */
export function linesOf(
  node: string,
  place: BlockPlace,
  block: readonly StoredLine[],
  query: LogQuery,
): LogLine[] {
  const lines: LogLine[] = [];
  block.forEach((stored, index) => {
    if (!fits(stored, query) || holds(query.skip, node, place.header.spool, stored[0])) return;
    const [sequence, at, service, source, line, fields = {}] = stored;
    lines.push({ node, service, source, at, line, fields, cursor: cursorOf(node, place, index, sequence) });
  });
  return lines;
}

/** Sorts lines by time, then by position. */
export function compareLines(a: LogLine, b: LogLine): number {
  return a.at - b.at || (a.cursor < b.cursor ? -1 : a.cursor > b.cursor ? 1 : 0);
}

/** Whether a query includes the lines of a node. */
export function fitsNode(node: string, query: LogQuery): boolean {
  return (query.node === undefined || query.node === node) && (query.within?.hasNode(node) ?? true);
}

function fits(stored: StoredLine, query: LogQuery): boolean {
  const [, at, service, source] = stored;
  return (
    (query.service === undefined || query.service === service) &&
    (query.within?.services?.includes(service) ?? true) &&
    (query.source === undefined || query.source === source) &&
    (query.since === undefined || at >= query.since) &&
    (query.until === undefined || at <= query.until)
  );
}
