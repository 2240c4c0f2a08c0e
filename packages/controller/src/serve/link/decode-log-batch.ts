import type { ReceivedLine } from '../../observe/telemetry/storage.js';

/** `LogBatch` in link.proto. */
export interface ReceivedLogBatch {
  readonly spoolId: string;
  readonly records: readonly ReceivedLine[];
}

/** Field number and wire type (protobuf.dev/programming-guides/encoding). */
const tags = {
  batch: { spoolId: 0x0a, record: 0x12 },
  record: { sequence: 0x08, atMs: 0x10, service: 0x1a, source: 0x22, line: 0x2a, field: 0x32, parser: 0x3a },
  entry: { key: 0x0a, value: 0x12 },
} as const;

const noFields = Object.freeze({});

/** Reads one message within a buffer. */
class Reader {
  readonly #data: Buffer;
  #position = 0;
  #end: number;

  constructor(data: Buffer) {
    this.#data = data;
    this.#end = data.length;
  }

  get hasMore(): boolean {
    return this.#position < this.#end;
  }

  number(): number {
    let value = 0;
    for (let factor = 1; factor < 2 ** 64; factor *= 128) {
      const byte = this.#data[this.#take(1)] as number;
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
    throw new RangeError('A number in a batch of log lines is too long');
  }

  bytes(): Uint8Array {
    const length = this.number();
    return new Uint8Array(this.#data.buffer, this.#data.byteOffset + this.#take(length), length);
  }

  /** `likely`: saves decoding if it is the same. */
  text(likely = ''): string {
    const length = this.number();
    const start = this.#take(length);
    let isSame = length === likely.length;
    for (let index = 0; isSame && index < length; index += 1) {
      const unit = likely.charCodeAt(index);
      isSame = unit < 128 && this.#data[start + index] === unit;
    }
    return isSame ? likely : this.#data.toString('utf8', start, start + length);
  }

  /** Reads an embedded message to its end. */
  message<T>(read: () => T): T {
    const outer = this.#end;
    const length = this.number();
    this.#position = this.#take(length);
    this.#end = this.#position + length;
    const message = read();
    this.#end = outer;
    return message;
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
 * @throws RangeError if the message is invalid
 */
export function decodeLogBatch(data: Buffer): ReceivedLogBatch {
  const reader = new Reader(data);
  const records: ReceivedLine[] = [];
  const next = (): ReceivedLine => readRecord(reader, records.at(-1));
  let spoolId = '';
  while (reader.hasMore) {
    const tag = reader.number();
    if (tag === tags.batch.record) records.push(reader.message(next));
    else if (tag === tags.batch.spoolId) spoolId = reader.text();
    else reader.skip(tag);
  }
  return { spoolId, records };
}

function readRecord(reader: Reader, before: ReceivedLine | undefined): ReceivedLine {
  const record = {
    sequence: 0,
    atMs: 0,
    service: '',
    source: '',
    line: '' as ReceivedLine['line'],
    fields: noFields,
    parser: '',
  };
  const entries: [string, string][] = [];
  while (reader.hasMore) {
    const tag = reader.number();
    if (tag === tags.record.sequence) record.sequence = reader.number();
    else if (tag === tags.record.atMs) record.atMs = reader.number();
    else if (tag === tags.record.service) record.service = reader.text(before?.service);
    else if (tag === tags.record.source) record.source = reader.text(before?.source);
    else if (tag === tags.record.line) record.line = reader.bytes();
    else if (tag === tags.record.parser) record.parser = reader.text(before?.parser);
    else if (tag === tags.record.field) entries.push(reader.message(() => readEntry(reader)));
    else reader.skip(tag);
  }
  if (entries.length > 0) record.fields = Object.fromEntries(entries);
  return record;
}

function readEntry(reader: Reader): [string, string] {
  const entry: [string, string] = ['', ''];
  while (reader.hasMore) {
    const tag = reader.number();
    if (tag === tags.entry.key) entry[0] = reader.text();
    else if (tag === tags.entry.value) entry[1] = reader.text();
    else reader.skip(tag);
  }
  return entry;
}
