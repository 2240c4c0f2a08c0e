import { bucketCount, type LatencyCounts, quantile, type SparseCounts } from '@shoal/common/latency-buckets';

/**
 * Latency histograms as text, in memory and on disk. A histogram is a pair of numbers for each bucket that
 * isn't empty: how far it is from the previous one, and its count. Each ends with a comma, so texts are added
 * up by joining them. A number has five bits per character, the lowest first; the sixth bit means that more
 * follow.
 */
const digits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const comma = ','.charCodeAt(0);
const more = 32;

/**
 * The counts of 2xx, 3xx and 4xx follow as this bucket and the next two. Earlier releases ignore such buckets, so they
 * can still read the text after a downgrade, or from another controller.
 */
const firstStatus = 1000;

const digitOf = new Uint8Array(256);
for (let digit = 0; digit < digits.length; digit += 1) digitOf[digits.charCodeAt(digit)] = digit;

/** Holds the text that is being added: bytes are read twice as fast as characters. */
let buffer: Buffer = Buffer.alloc(16_384);

function bytesOf(text: string): StoredText {
  if (text.length > buffer.length) buffer = Buffer.alloc(2 * text.length);
  return { data: buffer, start: 0, end: buffer.write(text, 'latin1') };
}

/** Numbers may be larger than 32 bits. */
function numberText(value: number): string {
  let text = '';
  let rest = value;
  while (rest >= more) {
    text += digits[more + (rest % more)];
    rest = Math.floor(rest / more);
  }
  return text + digits[rest];
}

/** A text in a file that was read. `end` is excluded. */
export interface StoredText {
  readonly data: Uint8Array;
  readonly start: number;
  readonly end: number;
}

/** Histograms as text. */
export type LatencyText = string | StoredText;

/** Adds up latency histograms, and the status classes that are stored with them. */
export class LatencySum {
  /** Requests with 2xx, 3xx and 4xx. */
  readonly statuses: number[] = [0, 0, 0];
  readonly #counts = new Float64Array(bucketCount);
  /** All other buckets are empty. */
  #first = 0;
  #end = 0;

  clear(): void {
    this.statuses.fill(0);
    this.#counts.fill(0, this.#first, this.#end);
    this.#first = 0;
    this.#end = 0;
  }

  #addTo(bucket: number, count: number): void {
    if (!(bucket < this.#counts.length)) return;
    this.#counts[bucket] = (this.#counts[bucket] ?? 0) + count;
    if (this.#end === 0 || bucket < this.#first) this.#first = bucket;
    if (bucket >= this.#end) this.#end = bucket + 1;
  }

  /** `index`: in `statuses`. Others are ignored. */
  addStatus(index: number, count: number): void {
    const before = this.statuses[index];
    if (before !== undefined) this.statuses[index] = before + count;
  }

  /** Adds the histogram that a node sent. Ignores buckets that don't exist. */
  addSparse({ buckets, bucketCounts }: SparseCounts): void {
    for (let index = 0; index < buckets.length; index += 1) {
      const bucket = buckets[index] ?? -1;
      const count = bucketCounts[index] ?? 0;
      if (Number.isInteger(bucket) && bucket >= 0 && count > 0) this.#addTo(bucket, count);
    }
  }

  /** Adds all histograms of a text. */
  add(text: LatencyText): void {
    const { data, start, end } = typeof text === 'string' ? bytesOf(text) : text;
    const counts = this.#counts;
    let first = this.#end === 0 ? bucketCount : this.#first;
    let last = this.#end - 1;
    let bucket = 0;
    let index = start;
    while (index < end) {
      if (data[index] === comma) {
        bucket = 0;
        index += 1;
        continue;
      }
      for (let scale = 1; index < end; scale *= more) {
        const digit = digitOf[data[index] ?? 0] ?? 0;
        index += 1;
        bucket += (digit % more) * scale;
        if (digit < more) break;
      }
      let count = 0;
      for (let scale = 1; index < end; scale *= more) {
        const digit = digitOf[data[index] ?? 0] ?? 0;
        index += 1;
        count += (digit % more) * scale;
        if (digit < more) break;
      }
      if (bucket >= bucketCount) {
        this.addStatus(bucket - firstStatus, count);
        continue;
      }
      counts[bucket] = (counts[bucket] ?? 0) + count;
      if (bucket < first) first = bucket;
      if (bucket > last) last = bucket;
    }
    if (last < first) return;
    this.#first = first;
    this.#end = last + 1;
  }

  /** Adds another sum, `times` times. */
  addSum(other: LatencySum, times: number = 1): void {
    for (const [index, count] of other.statuses.entries()) this.addStatus(index, times * count);
    if (other.#end === 0) return;
    for (let bucket = other.#first; bucket < other.#end; bucket += 1)
      this.#counts[bucket] = (this.#counts[bucket] ?? 0) + times * (other.#counts[bucket] ?? 0);
    this.#first = this.#end === 0 ? other.#first : Math.min(this.#first, other.#first);
    this.#end = Math.max(this.#end, other.#end);
  }

  get counts(): LatencyCounts {
    return this.#counts;
  }

  /** The sum as text; empty without latencies and status classes. */
  text(): string {
    let text = '';
    let previous = 0;
    const write = (bucket: number, count = 0): void => {
      if (count === 0) return;
      text += numberText(bucket - previous) + numberText(count);
      previous = bucket;
    };
    for (let bucket = this.#first; bucket < this.#end; bucket += 1) write(bucket, this.#counts[bucket]);
    for (const [index, count] of this.statuses.entries()) write(firstStatus + index, count);
    return text === '' ? '' : `${text},`;
  }

  /** The latency that this part of the requests didn't exceed, seconds; null without latencies. */
  quantile(part: number): number | null {
    const used = this.#counts.subarray(this.#first, this.#end);
    return quantile(used, part, this.#first) ?? null;
  }
}

const scratch = new LatencySum();

/** The text with one histogram instead of several. */
export function mergedLatencies(text: string): string {
  if (text.indexOf(',') === text.length - 1) return text;
  scratch.clear();
  scratch.add(text);
  return scratch.text();
}

/** The text of a histogram that a node sent. `statuses`: see `LatencySum`; default: unknown. */
export function latencyText(counts: SparseCounts, statuses: readonly number[] = []): string {
  scratch.clear();
  scratch.addSparse(counts);
  for (const [index, count] of statuses.entries()) scratch.addStatus(index, count);
  return scratch.text();
}
