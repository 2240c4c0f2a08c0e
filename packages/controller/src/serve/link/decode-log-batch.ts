import type { LineBytes, ReceivedBlock, ReceivedLine } from '../../observe/telemetry/storage.js';

/** `LogBatch` in link.proto. */
export interface ReceivedLogBatch {
  readonly spoolId: string;
  readonly records: readonly ReceivedLine[];
  readonly blocks: readonly ReceivedBlock[];
}

/** Field number and wire type (protobuf.dev/programming-guides/encoding). */
const tags = {
  batch: { spoolId: 0x0a, record: 0x12, block: 0x1a },
  block: {
    firstSequence: 0x08,
    service: 0x12,
    source: 0x1a,
    parser: 0x22,
    field: 0x2a,
    text: 0x32,
    textBytes: 0x38,
    time: 0x40,
    times: 0x42,
    count: 0x48,
    counts: 0x4a,
  },
  record: { sequence: 0x08, atMs: 0x10, service: 0x1a, source: 0x22, line: 0x2a, field: 0x32, parser: 0x3a },
  entry: { key: 0x0a, value: 0x12 },
} as const;

/** In bytes. */
const longestNumber = 10;
const noBytes: Buffer = Buffer.alloc(0);
const noFields = Object.freeze({});

/** Reads one message within a buffer. */
class Reader {
  readonly #data: Buffer;
  #position = 0;
  #end: number;
  /** Where the next line is moved to. Its tag and length take more space than its line end, so this is never ahead. */
  #linesEnd = 0;

  constructor(data: Buffer) {
    this.#data = data;
    this.#end = data.length;
  }

  get hasMore(): boolean {
    return this.#position < this.#end;
  }

  number(): number {
    const data = this.#data;
    const start = this.#position;
    let value = 0;
    for (let length = 1, factor = 1; length <= longestNumber; length += 1, factor *= 128) {
      const byte = data[start + length - 1] ?? 0;
      value += (byte & 127) * factor;
      if (byte >= 128) continue;
      this.#take(length);
      return value;
    }
    throw new RangeError('A number in a batch of log lines is too long');
  }

  /** Moves the next bytes behind the lines before them, and adds a line end. */
  line(length: number): LineBytes {
    const data = this.#data;
    const from = this.#take(length);
    const start = this.#linesEnd;
    data.copyWithin(start, from, from + length);
    data[start + length] = 0x0a;
    this.#linesEnd = start + length + 1;
    return { data, start, length };
  }

  /** A copy, because later lines overwrite the original. */
  bytes(): Buffer {
    const start = this.#take(this.number());
    return Buffer.from(this.#data.subarray(start, this.#position));
  }

  /** Reads a packed list. */
  numbers(into: number[]): void {
    const outer = this.enter();
    while (this.hasMore) into.push(this.number());
    this.leave(outer);
  }

  /** `likely`: saves decoding if it is the same. */
  text(likely = ''): string {
    const length = this.number();
    const start = this.#take(length);
    const data = this.#data;
    let isSame = length === likely.length;
    for (let index = 0; isSame && index < length; index += 1) {
      const unit = likely.charCodeAt(index);
      isSame = unit < 128 && data[start + index] === unit;
    }
    return isSame ? likely : data.toString('utf8', start, start + length);
  }

  /** Reads only an embedded message from now on. Returns what `leave` needs at its end. */
  enter(): number {
    const outer = this.#end;
    const length = this.number();
    this.#position = this.#take(length);
    this.#end = this.#position + length;
    return outer;
  }

  leave(outer: number): void {
    this.#end = outer;
  }

  /** Skips a field of a later version. */
  skip(tag: number): void {
    const type = tag % 8;
    if (type === 0) this.number();
    else if (type === 2) this.#take(this.number());
    else if (type === 1 || type === 5) this.#take(type === 1 ? 8 : 4);
    else throw new RangeError(`A batch of log lines has the unknown wire type ${type}`);
  }

  /** Returns where the bytes begin. */
  #take(length: number): number {
    if (length > this.#end - this.#position) throw new RangeError('A batch of log lines is cut short');
    this.#position += length;
    return this.#position - length;
  }
}

/**
 * Decodes a `LogBatch`, and leaves the lines as bytes. Making strings of them would take half of the controller's time.
 * It overwrites `data`: the lines are moved to its start, where they have the form in which they are stored.
 * @throws RangeError if the message is invalid
 */
export function decodeLogBatch(data: Buffer): ReceivedLogBatch {
  const reader = new Reader(data);
  const records: ReceivedLine[] = [];
  const blocks: ReceivedBlock[] = [];
  let spoolId = '';
  while (reader.hasMore) {
    const tag = reader.number();
    if (tag === tags.batch.record) records.push(readRecord(reader, records.at(-1)));
    else if (tag === tags.batch.block) blocks.push(readBlock(reader));
    else if (tag === tags.batch.spoolId) spoolId = reader.text();
    else reader.skip(tag);
  }
  return { spoolId, records, blocks };
}

function readRecord(reader: Reader, before: ReceivedLine | undefined): ReceivedLine {
  let sequence = 0;
  let atMs = 0;
  let service = '';
  let source = '';
  let parser = '';
  let line: LineBytes | undefined;
  const entries: [string, string][] = [];
  const outer = reader.enter();
  while (reader.hasMore) {
    const tag = reader.number();
    if (tag === tags.record.sequence) sequence = reader.number();
    else if (tag === tags.record.atMs) atMs = reader.number();
    else if (tag === tags.record.service) service = reader.text(before?.service);
    else if (tag === tags.record.source) source = reader.text(before?.source);
    else if (tag === tags.record.line) line = reader.line(reader.number());
    else if (tag === tags.record.parser) parser = reader.text(before?.parser);
    else if (tag === tags.record.field) entries.push(readEntry(reader));
    else reader.skip(tag);
  }
  reader.leave(outer);
  const fields = entries.length > 0 ? Object.fromEntries(entries) : noFields;
  return { sequence, atMs, service, source, line: line ?? reader.line(0), fields, parser };
}

function readBlock(reader: Reader): ReceivedBlock {
  const block = { firstSequence: 0, service: '', source: '', parser: '', text: noBytes, textBytes: 0 };
  const timesMs: number[] = [];
  const lineCounts: number[] = [];
  const entries: [string, string][] = [];
  const outer = reader.enter();
  while (reader.hasMore) {
    const tag = reader.number();
    if (tag === tags.block.firstSequence) block.firstSequence = reader.number();
    else if (tag === tags.block.service) block.service = reader.text();
    else if (tag === tags.block.source) block.source = reader.text();
    else if (tag === tags.block.parser) block.parser = reader.text();
    else if (tag === tags.block.field) entries.push(readEntry(reader));
    else if (tag === tags.block.text) block.text = reader.bytes();
    else if (tag === tags.block.textBytes) block.textBytes = reader.number();
    else if (tag === tags.block.times) reader.numbers(timesMs);
    else if (tag === tags.block.time) timesMs.push(reader.number());
    else if (tag === tags.block.counts) reader.numbers(lineCounts);
    else if (tag === tags.block.count) lineCounts.push(reader.number());
    else reader.skip(tag);
  }
  reader.leave(outer);
  return { ...block, timesMs, lineCounts, fields: Object.fromEntries(entries) };
}

function readEntry(reader: Reader): [string, string] {
  const entry: [string, string] = ['', ''];
  const outer = reader.enter();
  while (reader.hasMore) {
    const tag = reader.number();
    if (tag === tags.entry.key) entry[0] = reader.text();
    else if (tag === tags.entry.value) entry[1] = reader.text();
    else reader.skip(tag);
  }
  reader.leave(outer);
  return entry;
}
