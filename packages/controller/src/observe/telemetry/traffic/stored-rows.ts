import type { StoredText } from './latency-sum.js';
import type { PeriodRows, Selection, TakeCounts } from './period-counts.js';

/** What `StoredLevel` writes: all samples up to this number are included. */
export type StoredLine = readonly [upto: number, periods: readonly PeriodRows[]];

/** `StoredLine`s as JSON, one a line. */
export interface StoredLines extends StoredText {
  readonly data: Buffer;
}

const quote = 0x22;
const comma = 0x2c;
const zero = 0x30;
const open = 0x5b;
const backslash = 0x5c;
const close = 0x5d;
const newline = 0x0a;

/**
 * Reads the JSON of `StoredLine`s. A long range has a hundred thousand rows, and `JSON.parse` takes several times as
 * long.
 */
class RowReader {
  readonly #data: Buffer;
  readonly #end: number;
  #at: number;

  constructor({ data, start, end }: StoredLines) {
    this.#data = data;
    this.#at = start;
    this.#end = end;
  }

  /** Skips this character; false if there is another one. */
  skip(char: number): boolean {
    if (this.#at >= this.#end || this.#data[this.#at] !== char) return false;
    this.#at += 1;
    return true;
  }

  /** Reads a number, and the comma after it. */
  number(): number {
    let value = 0;
    for (; this.#at < this.#end; this.#at += 1) {
      const digit = (this.#data[this.#at] ?? 0) - zero;
      if (digit < 0 || digit > 9) break;
      value = value * 10 + digit;
    }
    this.skip(comma);
    return value;
  }

  /** Reads a text, and the comma after it. `expected`: if it is this one, no other text is created. */
  text(expected: string): string {
    this.skip(quote);
    const text = this.#skipText(expected) ? expected : this.#newText();
    this.skip(quote);
    this.skip(comma);
    return text;
  }

  #skipText(text: string): boolean {
    const start = this.#at;
    if (this.#data[start + text.length] !== quote) return false;
    for (let index = 0; index < text.length; index += 1) {
      const char = this.#data[start + index];
      if (char !== text.charCodeAt(index) || char === backslash || char > 127) return false;
    }
    this.#at = start + text.length;
    return true;
  }

  #newText(): string {
    const start = this.#at;
    let isPlain = true;
    for (; this.#at < this.#end; this.#at += 1) {
      const char = this.#data[this.#at] ?? 0;
      if (char === quote) break;
      if (char === backslash) this.#at += 1;
      if (char === backslash || char > 127) isPlain = false;
    }
    return isPlain
      ? this.#data.toString('latin1', start, this.#at)
      : (JSON.parse(this.#data.toString('utf8', start - 1, this.#at + 1)) as string);
  }

  /** Reads latencies, which have no special characters. */
  latencies(): StoredText {
    this.skip(quote);
    const start = this.#at;
    const found = this.#data.indexOf(quote, start);
    this.#at = found === -1 ? this.#end : Math.min(found, this.#end);
    const end = this.#at;
    this.skip(quote);
    return { data: this.#data, start, end };
  }
}

/** Takes the selected counts of stored periods. */
export class StoredRows {
  readonly #selection: Selection;
  readonly #take: TakeCounts;
  /** The name after each name. Rows of other periods mostly have the same order. */
  readonly #next = new Map<string, string>();
  #service = '';
  #by = '';
  #name = '';

  constructor(selection: Selection, take: TakeCounts) {
    this.#selection = selection;
    this.#take = take;
  }

  /** Reads the periods that start from `since` until before `until`. */
  read(lines: StoredLines, since: number, until: number): void {
    const reader = new RowReader(lines);
    while (reader.skip(open)) {
      reader.number();
      reader.skip(open);
      while (reader.skip(open)) {
        const at = reader.number();
        reader.skip(open);
        this.#readRows(reader, at, at >= since && at < until);
        reader.skip(close);
        reader.skip(close);
        reader.skip(comma);
      }
      reader.skip(close);
      reader.skip(close);
      reader.skip(newline);
    }
  }

  #readRows(reader: RowReader, at: number, isAsked: boolean): void {
    const { by, service } = this.#selection;
    while (reader.skip(open)) {
      this.#service = reader.text(this.#service);
      this.#by = reader.text(this.#by);
      const name = this.#readName(reader);
      const requests = reader.number();
      const errors = reader.number();
      const refused = reader.number();
      const latencies = reader.latencies();
      reader.skip(close);
      reader.skip(comma);
      if (isAsked && this.#by === by && (service === undefined || this.#service === service))
        this.#take(at, this.#service, name, { requests, errors, refused, latencies });
    }
  }

  #readName(reader: RowReader): string {
    const expected = this.#next.get(this.#name);
    const name = reader.text(expected ?? '');
    if (name !== expected) this.#next.set(this.#name, name);
    this.#name = name;
    return name;
  }
}
