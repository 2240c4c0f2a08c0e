import { hashWords } from './words.js';

/** With these, the filter wrongly has about one word in a hundred. Stored packs depend on `probes`. */
const bitsPerWord = 10;
const probes = 6;

/** A Bloom filter of the words in a text and in `others`. */
export function bloomOf(text: Uint8Array, others: readonly string[] = []): Buffer {
  const hashes = distinctWords(text, Buffer.from(others.join(' ')));
  const bloom = Buffer.alloc(Math.ceil((hashes.length * bitsPerWord) / 8) + 1);
  for (let index = 0; index < hashes.length; index += 1) {
    const hash = hashes[index] as number;
    for (let probe = 0; probe < probes; probe += 1) {
      const bit = bitOf(hash, probe, bloom.length);
      bloom[bit >>> 3] = (bloom[bit >>> 3] ?? 0) | (1 << (bit & 7));
    }
  }
  return bloom;
}

/** False if the word is certainly missing. */
export function mayHave(bloom: Uint8Array, hash: number): boolean {
  for (let probe = 0; probe < probes; probe += 1) {
    const bit = bitOf(hash, probe, bloom.length);
    if (((bloom[bit >>> 3] ?? 0) & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}

/** False if one of the words is certainly missing. An empty filter stands for none. */
export function mayHaveAll(bloom: Uint8Array, hashes: readonly number[] = []): boolean {
  return bloom.length === 0 || hashes.every((hash) => mayHave(bloom, hash));
}

function bitOf(hash: number, probe: number, bytes: number): number {
  const step = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d) | 1;
  return ((hash + Math.imul(probe, step)) & 0x7fffffff) % (bytes << 3);
}

/** Reused, because new memory costs as much as filling it. */
let scratch = new Int32Array(0);

/** The size of the first table. It is enough for most chunks, and fits into the processor's cache. */
const fewSlots = 2 ** 14;

/** A `Set` is too slow for this, so it uses a table with open addressing. Valid until the next call. */
function distinctWords(text: Uint8Array, more: Uint8Array): Int32Array {
  const length = text.length + more.length;
  if (scratch.length < 4 * length + fewSlots) scratch = new Int32Array(5 * length + fewSlots);
  const inText = hashWords(text, scratch);
  const count = inText + hashWords(more, scratch.subarray(inText));
  const hashes = scratch.subarray(0, count);
  const withSlots = (slots: number): Int32Array => scratch.subarray(count, count + slots).fill(0);
  const distinct =
    moveDistinctToStart(hashes, withSlots(fewSlots), fewSlots / 2) ??
    moveDistinctToStart(hashes, withSlots(2 ** Math.ceil(Math.log2(count * 1.2 + 1))), count);
  return hashes.subarray(0, distinct);
}

/** Returns how many there are; undefined if more than `most`. Either way, all values remain in `hashes`. */
function moveDistinctToStart(hashes: Int32Array, table: Int32Array, most: number): number | undefined {
  const mask = table.length - 1;
  let distinct = 0;
  for (let index = 0; index < hashes.length; index += 1) {
    const hash = hashes[index] as number;
    let slot = (hash ^ (hash >>> 16)) & mask;
    while (table[slot] !== hash && table[slot] !== 0) slot = (slot + 1) & mask;
    if (table[slot] !== 0) continue;
    if (distinct === most) return undefined;
    table[slot] = hash;
    hashes[distinct++] = hash;
  }
  return distinct;
}
