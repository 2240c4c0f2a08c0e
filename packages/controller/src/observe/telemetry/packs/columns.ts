import { isAscii } from 'node:buffer';
import { type Columns, encodeColumnBlock, encodeCompressedBlock } from '../block.js';
import {
  contentOf,
  decoded,
  hasOwnFields,
  type LogItem,
  type NewLine,
  type StoredLine,
} from '../log-line.js';
import type { Encode } from '../new-blocks.js';
import { sizesOfLines, sourceKey, sumSizes } from '../source-sizes.js';
import type { LineBytes } from '../storage.js';
import { decodeNumbers, encodeNumbers } from './numbers.js';
import type { RequiredMatch } from './prefilter.js';
import { lineReader, type TextParts } from './text-parts.js';

type Kind = readonly [service: string, source: string, parser: string];

/** What isn't a number. */
export interface Names {
  readonly count: number;
  readonly kinds: readonly Kind[];
  /** Of each line, or 0. Absent: no line has any. */
  readonly fields?: readonly (StoredLine[5] | 0)[];
}

/** Some lines, and the index of each among all. */
export interface Rows<Text = string> {
  readonly lines: readonly StoredLine<Text>[];
  readonly indexes: readonly number[];
}

const columns = 4;

/**
 * `text` has each line with a line end. `details` has `Names` as JSON, a line end, and four columns of numbers: kind,
 * length in UTF-16 units, and the steps of time and sequence number.
 */
export function encodeColumns(lines: readonly NewLine[]): Columns {
  const bytes = adjacentBytes(lines);
  if (bytes !== undefined && isAscii(bytes)) return { details: encodeDetails(lines).details, text: bytes };
  const strings = lines.map(decoded);
  const text = Buffer.from([...strings.map((line) => line[4]), ''].join('\n'));
  return { details: encodeDetails(strings).details, text };
}

/** The same as `encodeColumns` of all their lines, but the texts aren't decoded. */
export function mergeColumns(all: readonly Columns[]): Columns & { readonly names: Names } {
  const [only] = all;
  if (only !== undefined && all.length === 1) return { ...only, names: namesIn(only.details).names };
  const lines = all.flatMap(({ details }) => decodeDetails(details, () => (length) => ({ length })).lines);
  return { ...encodeDetails(lines), text: Buffer.concat(all.map(({ text }) => text)) };
}

/** The lines with their line ends, if they follow each other in one buffer. */
function adjacentBytes(lines: readonly NewLine[]): Buffer | undefined {
  const first = lines[0]?.[4];
  if (typeof first !== 'object') return undefined;
  let end = first.start;
  for (const line of lines) {
    const bytes: string | LineBytes = line[4];
    if (typeof bytes === 'string' || bytes.data !== first.data || bytes.start !== end) return undefined;
    end += bytes.length + 1;
  }
  return first.data.subarray(first.start, end);
}

function encodeDetails(lines: readonly StoredLine<{ readonly length: number }>[]): {
  details: Buffer;
  names: Names;
} {
  const count = lines.length;
  const kinds = new Kinds();
  const numbers = new Float64Array(columns * count);
  let hasFields = false;
  for (let row = 0, at = 0, sequence = 0; row < count; row += 1) {
    const line = lines[row] as (typeof lines)[number];
    numbers[row] = kinds.indexOf(line[2], line[3], line[6] ?? '');
    numbers[count + row] = line[4].length;
    numbers[2 * count + row] = line[1] - at;
    numbers[3 * count + row] = line[0] - sequence;
    at = line[1];
    sequence = line[0];
    hasFields ||= hasOwnFields(line);
  }
  const names: Names = hasFields
    ? { count, kinds: kinds.all, fields: lines.map((line) => (hasOwnFields(line) ? line[5] : 0)) }
    : { count, kinds: kinds.all };
  return {
    details: Buffer.concat([Buffer.from(`${JSON.stringify(names)}\n`), encodeNumbers(numbers)]),
    names,
  };
}

/** Numbers kinds in the order in which they occur. */
class Kinds {
  readonly all: Kind[] = [];
  readonly #known = new Map<string, number>();
  #last = 0;

  indexOf(service: string, source: string, parser: string): number {
    const before = this.all[this.#last];
    if (before?.[0] === service && before[1] === source && before[2] === parser) return this.#last;
    const key = JSON.stringify([service, source, parser]);
    this.#last = this.#known.get(key) ?? this.all.push([service, source, parser]) - 1;
    this.#known.set(key, this.#last);
    return this.#last;
  }
}

/** If `text` is empty, so are the lines' texts. Lines that lack one of the traces can be left out. */
export function decodeColumns(
  details: Buffer,
  text: TextParts,
  traces?: (hasFields: boolean) => readonly RequiredMatch[],
): Rows {
  return decodeDetails(details, ({ fields }) => lineReader(text, traces?.(fields !== undefined)));
}

function namesIn(details: Buffer): { names: Names; rest: Buffer } {
  const lineEnd = details.indexOf(0x0a);
  return {
    names: JSON.parse(details.toString('utf8', 0, lineEnd)) as Names,
    rest: details.subarray(lineEnd + 1),
  };
}

/** `reader`: see `lineReader`. */
function decodeDetails<Text>(
  details: Buffer,
  reader: (names: Names) => (length: number) => Text | undefined,
): Rows<Text> {
  const { names, rest } = namesIn(details);
  const { count, kinds, fields } = names;
  const numbers = decodeNumbers(rest, columns * count);
  const nextLine = reader(names);
  const lines: StoredLine<Text>[] = [];
  const indexes: number[] = [];
  for (let row = 0, at = 0, sequence = 0; row < count; row += 1) {
    const line = nextLine(numbers[count + row] as number);
    at += numbers[2 * count + row] as number;
    sequence += numbers[3 * count + row] as number;
    if (line === undefined) continue;
    const kind = kinds[numbers[row] as number] as Kind;
    lines.push([sequence, at, kind[0], kind[1], line, fields?.[row] || undefined, kind[2]]);
    indexes.push(row);
  }
  return { lines, indexes };
}

/** How the journals of logs encode a batch. */
export const encodeLineBlock: Encode<LogItem> = (header, records) => {
  const content = contentOf(records);
  if (Array.isArray(content)) {
    const full = { ...header, sources: sizesOfLines(content) };
    return { header: full, data: encodeColumnBlock(full, encodeColumns(content)) };
  }
  const { service, source, inflated } = content;
  const sources = sumSizes([{ [sourceKey(service, source)]: [inflated, header.count, header.min] }]);
  const full = { ...header, inflated, sources };
  return { header: full, data: encodeCompressedBlock(full, content) };
};
