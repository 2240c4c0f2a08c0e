import { inflateSync } from 'node:zlib';
import { copyString, lineCount } from '@shoal/common/log-threads';
import type { Columns } from '../block.js';
import { longestLine, type StoredLine, storedTime } from '../log-line.js';
import type { JournalRecord } from '../new-blocks.js';
import type { ReceivedBlock } from '../storage.js';
import { bloomOf } from './bloom.js';
import type { Rows } from './columns.js';
import { decodeNumbers, encodeNumbers } from './numbers.js';
import type { ReadFilter } from './pieces.js';
import { Prefilter, type RequiredMatch } from './prefilter.js';
import { textParts } from './text-parts.js';

/**
 * A `LogBlock` as it is stored. `text` has the agent's bytes. `details` has a `Description` as JSON, a line end, and two
 * numbers for each time: its step, and how many lines have it.
 */
export interface CompressedLines extends Columns {
  readonly service: string;
  readonly source: string;
  /** Empty if the block is too small to stay whole in a pack. */
  readonly bloom: Uint8Array;
  /** See `BlockHeader`. */
  readonly inflated: number;
}

interface Description extends Omit<ReceivedBlock, 'text' | 'timesMs' | 'lineCounts'> {
  readonly lines: number;
  readonly times: number;
}

/** The filter of a valid block, or why it is invalid. */
export type Inspection = { readonly bloom: Uint8Array } | { readonly problem: string };

const mostTextBytes = 1024 * 1024;
/** A cursor has six digits for a line's index. */
const mostLines = 999_999;
/** Smaller blocks are merged when they are packed, because each chunk costs a search a read and a filter. */
export const wholeBytes: number = 64 * 1024;
const newline = 0x0a;

function inflatedSize(block: ReceivedBlock): number {
  return block.textBytes + lineCount(block) * JSON.stringify(block.fields).length;
}

function inflate(text: Uint8Array, bytes: number): Buffer {
  // With one spare byte, zlib needs no second buffer.
  return inflateSync(text, { chunkSize: Math.max(bytes + 1, 1024), maxOutputLength: bytes });
}

/** Checks that a block is what it claims to be. */
export function inspectBlock(block: ReceivedBlock): Inspection {
  const { service, source, fields, textBytes, timesMs, lineCounts } = block;
  const lines = lineCount(block);
  if (textBytes > mostTextBytes || lines > mostLines) return { problem: 'it is too large' };
  if (timesMs.length !== lineCounts.length || lineCounts.includes(0))
    return { problem: "its times don't match its lines" };
  let text: Buffer;
  try {
    text = inflate(block.text, textBytes);
  } catch {
    return { problem: `it can't be decompressed to ${textBytes} bytes` };
  }
  let found = 0;
  for (let end = text.indexOf(newline); end !== -1; end = text.indexOf(newline, end + 1)) found += 1;
  if (found !== lines || text.length !== textBytes || text.at(-1) !== newline)
    return { problem: `expected ${lines} lines in ${textBytes} bytes, found ${found} in ${text.length}` };
  if (inflatedSize(block) < wholeBytes) return { bloom: new Uint8Array() };
  return { bloom: bloomOf(text, [service, source, ...Object.values(fields)]) };
}

/** Converts a valid block to its stored form. `now`: see `storedTime`. */
export function compressedRecord(
  block: ReceivedBlock,
  bloom: Uint8Array,
  now: number,
): JournalRecord<CompressedLines> {
  const { text, timesMs, lineCounts, ...names } = block;
  const numbers = new Float64Array(2 * timesMs.length);
  let [min, max, before] = [Number.POSITIVE_INFINITY, 0, 0];
  timesMs.forEach((time, index) => {
    const at = storedTime(time, now);
    numbers[2 * index] = at - before;
    numbers[2 * index + 1] = lineCounts[index] as number;
    before = at;
    min = Math.min(min, at);
    max = Math.max(max, at);
  });
  const count = lineCount(block);
  const description: Description = { ...names, lines: count, times: timesMs.length };
  const details = Buffer.concat([Buffer.from(`${JSON.stringify(description)}\n`), encodeNumbers(numbers)]);
  const { firstSequence, service, source } = block;
  const item = { service, source, details, text, bloom, inflated: inflatedSize(block) };
  return { sequence: firstSequence + count - 1, count, from: min, at: max, item };
}

/** The last `count` lines of a block: any others had been stored before it arrived. Throws if the data is damaged. */
export function decodeCompressed(
  { details, text }: Columns,
  count: number,
  { traces, needsText = true }: ReadFilter = {},
): Rows {
  const lineEnd = details.indexOf(newline);
  const description = JSON.parse(details.toString('utf8', 0, lineEnd)) as Description;
  const { firstSequence, service, source, parser, fields } = description;
  const skipped = description.lines - count;
  const lines: StoredLine[] = [];
  const indexes: number[] = [];
  let times: Float64Array | undefined;
  let [at, next, rowsWithTime] = [0, 0, 0];
  const add = (row: number, line: string): void => {
    if (row < skipped) return;
    times ??= decodeNumbers(details.subarray(lineEnd + 1), 2 * description.times);
    for (; rowsWithTime <= row; next += 2) {
      at += times[next] as number;
      rowsWithTime += times[next + 1] as number;
    }
    lines.push([firstSequence + row, at, service, source, line, fields, parser]);
    indexes.push(row - skipped);
  };
  if (needsText)
    eachLine(inflate(text, description.textBytes), traces?.(Object.keys(fields).length > 0) ?? [], add);
  else for (let row = 0; row < description.lines; row += 1) add(row, '');
  return { lines, indexes };
}

/** Lines that lack one of the traces can be left out. */
function eachLine(
  text: Buffer,
  traces: readonly RequiredMatch[],
  use: (row: number, line: string) => void,
): void {
  let row = 0;
  for (const part of textParts(text)) {
    const prefilter = new Prefilter(part, traces);
    for (
      let start = 0, end = part.indexOf('\n');
      end !== -1;
      start = end + 1, end = part.indexOf('\n', start), row += 1
    ) {
      if (!prefilter.passes(start, end)) continue;
      const line = part.slice(start, Math.min(end, start + longestLine));
      use(row, traces.length === 0 ? line : copyString(line));
    }
  }
}
