import type { LogLine, LogRecord__Output } from '@shoal/common';
import type { JournalRecord } from './journal.js';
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

/**
 * The position of a line: segment, block, index in the block, node. For each node, later lines have greater
 * cursors when compared as text.
 */
export function cursorOf(node: string, segment: number, offset: number, index: number): string {
  const place = [
    String(segment).padStart(10, '0'),
    String(offset).padStart(10, '0'),
    String(index).padStart(6, '0'),
  ];
  return `${place.join('.')}@${node}`;
}

export function toLogLine(node: string, stored: StoredLine, cursor: string): LogLine {
  const [, at, service, source, line, fields = {}] = stored;
  return { node, service, source, at, line, fields, cursor };
}

/** Sorts lines by time, then by position. */
export function compareLines(a: LogLine, b: LogLine): number {
  return a.at - b.at || (a.cursor < b.cursor ? -1 : a.cursor > b.cursor ? 1 : 0);
}

/** Whether a query includes the lines of a node. */
export function fitsNode(node: string, query: LogQuery): boolean {
  return (query.node === undefined || query.node === node) && (query.within?.hasNode(node) ?? true);
}

/** Whether a line matches a query, except for its pattern and node. */
export function fits(stored: StoredLine, query: LogQuery): boolean {
  const [, at, service, source] = stored;
  return (
    (query.service === undefined || query.service === service) &&
    (query.within?.services?.includes(service) ?? true) &&
    (query.source === undefined || query.source === source) &&
    (query.since === undefined || at >= query.since) &&
    (query.until === undefined || at <= query.until)
  );
}
