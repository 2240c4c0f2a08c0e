import type { Redactor } from '@shoal/common';

/** Longest line, bytes (proto: LogRecord.line). */
export const maxLineBytes: number = 64 * 1024;

/** A complete line, and the offset after it in the source. */
export interface SplitLine {
  readonly text: string;
  readonly end: number;
  /** The line was longer; its rest was cut off. */
  readonly isCut?: true;
}

/** How lines are split. */
export interface LineSplitterOptions {
  /** Position of the first byte in the source. Default 0. */
  readonly offset?: number;
  /** Longest line, bytes. Default `maxLineBytes`. */
  readonly limit?: number;
  /** Splits longer lines into several, but not within these secrets. Default: their rest is cut off. */
  readonly splitBetween?: () => Redactor;
}

const nothing = Buffer.alloc(0);

/** Splits a byte stream into lines (`\n` or `\r\n`), independent of its chunks. */
export class LineSplitter {
  readonly #limit: number;
  readonly #secrets: (() => Redactor) | undefined;
  #offset: number;
  #unfinished: Buffer = nothing;
  #isCut = false;

  constructor({ offset = 0, limit = maxLineBytes, splitBetween }: LineSplitterOptions = {}) {
    this.#offset = offset;
    this.#limit = limit;
    this.#secrets = splitBetween;
  }

  /** Offset of the next byte to be pushed. */
  get offset(): number {
    return this.#offset;
  }

  /** Bytes of the unfinished line, at most the longest line. */
  get pendingBytes(): number {
    return this.#unfinished.length;
  }

  /** Takes bytes and returns the lines that they complete. The caller may reuse `chunk` afterwards. */
  push(chunk: Buffer): SplitLine[] {
    const lines: SplitLine[] = [];
    let start = 0;
    for (;;) {
      const newline = chunk.indexOf(0x0a, start);
      if (newline >= 0 && this.#unfinished.length === 0 && newline - start <= this.#limit) {
        lines.push({ text: decodeLine(chunk, start, newline), end: this.#offset + newline + 1 });
        start = newline + 1;
        continue;
      }
      const end = newline < 0 ? chunk.length : newline;
      this.#add(chunk.subarray(start, end));
      if (this.#unfinished.length > this.#limit) lines.push(...this.#shorten(this.#offset + end));
      if (newline < 0) break;
      lines.push(this.#finish(this.#offset + newline + 1));
      start = newline + 1;
    }
    this.#unfinished = Buffer.from(this.#unfinished);
    this.#offset += chunk.length;
    return lines;
  }

  /** The unfinished line, if there is one, because the source ends here. */
  flush(): SplitLine | undefined {
    return this.#unfinished.length === 0 ? undefined : this.#finish(this.#offset);
  }

  #add(bytes: Buffer): void {
    this.#unfinished = this.#unfinished.length === 0 ? bytes : Buffer.concat([this.#unfinished, bytes]);
  }

  /** Shortens a line that is too long, and returns the lines that were split off. `end`: offset after it. */
  #shorten(end: number): SplitLine[] {
    if (this.#secrets === undefined) {
      this.#unfinished = this.#unfinished.subarray(0, this.#limit);
      this.#isCut = true;
      return [];
    }
    const lines: SplitLine[] = [];
    while (this.#unfinished.length > this.#limit) {
      const length = lengthToSplit(this.#unfinished, this.#limit, this.#secrets());
      const text = this.#unfinished.toString('utf8', 0, length);
      this.#unfinished = this.#unfinished.subarray(length);
      lines.push({ text, end: end - this.#unfinished.length });
    }
    return lines;
  }

  #finish(end: number): SplitLine {
    const line = this.#unfinished;
    const isCut = this.#isCut;
    this.#unfinished = nothing;
    this.#isCut = false;
    if (isCut) return { text: line.toString().replace(/\uFFFD+$/, ''), end, isCut };
    return { text: decodeLine(line, 0, line.length), end };
  }
}

function decodeLine(bytes: Buffer, start: number, end: number): string {
  return bytes.toString('utf8', start, bytes[end - 1] === 0x0d ? end - 1 : end);
}

/** How many of the first `limit` bytes end with a whole character, and not within a secret. */
function lengthToSplit(line: Buffer, limit: number, secrets: Redactor): number {
  let length = limit;
  while (length > limit - 3 && isWithinCharacter(line, length)) length -= 1;
  const text = line.toString('utf8', 0, length);
  const startOfSecret = Buffer.byteLength(text.slice(secrets.whole(text)));
  // A secret that is longer than a line has to be split.
  return startOfSecret < length ? length - startOfSecret : length;
}

/** Whether a UTF-8 character that starts earlier continues at this offset. */
function isWithinCharacter(bytes: Buffer, offset: number): boolean {
  return ((bytes[offset] ?? 0) & 0b1100_0000) === 0b1000_0000;
}
