import { isAscii } from 'node:buffer';
import { type Columns, encodeColumnBlock } from '../block.js';
import { hasOwnFields, type NewLine, type StoredLine, textOf } from '../log-line.js';
import type { Encode } from '../new-blocks.js';
import { decodeNumbers, encodeNumbers } from './numbers.js';
import { lineReader, type TextParts } from './text-parts.js';

type Kind = readonly [service: string, source: string, parser: string];

/** What isn't a number. */
export interface Names {
  readonly count: number;
  readonly kinds: readonly Kind[];
  /** Of each line, or 0. Absent: no line has any. */
  readonly fields?: readonly (StoredLine[5] | 0)[];
}

const columns = 4;

/**
 * `text` has each line with a line end. `details` has `Names` as JSON, a line end, and four columns of numbers: kind,
 * length in UTF-16 units, and the steps of time and sequence number.
 */
export function encodeColumns(lines: readonly NewLine[]): Columns & { readonly names: Names } {
  const count = lines.length;
  const { kinds, indexes } = kindsOf(lines);
  const names: Names = lines.some(hasOwnFields)
    ? { count, kinds, fields: lines.map((line) => (hasOwnFields(line) ? line[5] : 0)) }
    : { count, kinds };
  const numbers = new Float64Array(columns * count);
  const { text, lengths } = joined(lines.map((line) => line[4]));
  numbers.set(indexes);
  numbers.set(lengths, count);
  lines.forEach((line, row) => {
    const before = row === 0 ? undefined : lines[row - 1];
    numbers[2 * count + row] = line[1] - (before?.[1] ?? 0);
    numbers[3 * count + row] = line[0] - (before?.[0] ?? 0);
  });
  const details = Buffer.concat([Buffer.from(`${JSON.stringify(names)}\n`), encodeNumbers(numbers)]);
  return { details, text, names };
}

function joined(lines: readonly NewLine[4][]): { text: Buffer; lengths: number[] } {
  if (lines.every((line) => typeof line !== 'string')) {
    const lengths = lines.map(({ length }) => length);
    const text = Buffer.allocUnsafe(lengths.reduce((sum, length) => sum + length + 1, 0));
    let end = 0;
    for (const line of lines) {
      text.set(line, end);
      end += line.length + 1;
      text[end - 1] = 0x0a;
    }
    if (isAscii(text)) return { text, lengths };
  }
  const texts = lines.map(textOf);
  return { text: Buffer.from([...texts, ''].join('\n')), lengths: texts.map(({ length }) => length) };
}

function kindsOf(lines: readonly NewLine[]): { kinds: Kind[]; indexes: number[] } {
  const kinds: Kind[] = [];
  const known = new Map<string, number>();
  let last = 0;
  const indexes = lines.map(([, , service, source, , , parser = '']) => {
    const before = kinds[last];
    if (before?.[0] === service && before[1] === source && before[2] === parser) return last;
    const key = JSON.stringify([service, source, parser]);
    last = known.get(key) ?? kinds.push([service, source, parser]) - 1;
    known.set(key, last);
    return last;
  });
  return { kinds, indexes };
}

/** If `text` is empty, so are the lines' texts. */
export function decodeColumns(details: Buffer, text: TextParts): StoredLine[] {
  const lineEnd = details.indexOf(0x0a);
  const { count, kinds, fields } = JSON.parse(details.toString('utf8', 0, lineEnd)) as Names;
  const numbers = decodeNumbers(details.subarray(lineEnd + 1), columns * count);
  const nextLine = lineReader(text);
  const lines: StoredLine[] = [];
  for (let row = 0, at = 0, sequence = 0; row < count; row += 1) {
    const kind = kinds[numbers[row] ?? 0] as Kind;
    const line = nextLine(numbers[count + row] ?? 0);
    at += numbers[2 * count + row] ?? 0;
    sequence += numbers[3 * count + row] ?? 0;
    lines.push([sequence, at, kind[0], kind[1], line, fields?.[row] || undefined, kind[2]]);
  }
  return lines;
}

/** How the journals of logs encode a batch. */
export const encodeLineBlock: Encode<NewLine> = (header, records) =>
  encodeColumnBlock({ ...header, count: records.length }, encodeColumns(records.map(({ item }) => item)));
