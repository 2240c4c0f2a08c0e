import { type FileHandle, open, readFile, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { type Position, parseEntry, type SpoolEntry, type SpoolHeader, type SpoolRecord } from './entry.js';
import type { SpoolId } from './spool-ids.js';

/** An append-only file of the spool. */
export interface Segment {
  readonly path: string;
  /** Sequence number of its first record, even if that isn't written yet. */
  readonly first: number;
  /** Sequence number of its last record; `first - 1` if it has none. */
  last: number;
  bytes: number;
}

/** State of the whole spool at the end of a segment file. */
export interface SegmentState {
  readonly segment: Segment;
  readonly header: SpoolHeader;
  readonly ids: SpoolId[];
  readonly acked: number;
  readonly positions: Map<string, Position>;
}

const suffix = '.segment';
/** In one read. A compressed block can stand for a thousand times its size. */
const mostBlocks = 4;

/** Path of the segment that starts with this sequence number; names sort by age. */
export function segmentPath(directory: string, first: number): string {
  return join(directory, `${String(first).padStart(16, '0')}${suffix}`);
}

/** Whether `segmentPath` creates such names. */
export function isSegmentName(name: string): boolean {
  return /^\d{16}\.segment$/.test(name);
}

/**
 * Reads a whole segment, and removes an incomplete entry that a crash left at its end. Undefined if its
 * header can't be read.
 */
export async function recoverSegment(path: string): Promise<SegmentState | undefined> {
  const content = await readFile(path);
  const state = replaySegment(path, content);
  if (state !== undefined && state.segment.bytes < content.length) await truncate(path, state.segment.bytes);
  return state;
}

/** The state after the last complete entry. Undefined if the header can't be read. */
export function replaySegment(path: string, content: Buffer): SegmentState | undefined {
  const headerEnd = content.indexOf(0x0a);
  const header = headerEnd < 0 ? undefined : parseEntry<never>(content.toString('utf8', 0, headerEnd));
  if (header === undefined || !('spool' in header)) return undefined;
  const state: SegmentState & { acked: number } = {
    segment: { path, first: header.next, last: header.next - 1, bytes: headerEnd + 1 },
    header,
    ids: [...(header.ids ?? [{ id: header.spool, first: 1 }])],
    acked: header.acked,
    positions: new Map(Object.entries(header.positions)),
  };
  let offset = headerEnd + 1;
  for (;;) {
    const end = content.indexOf(0x0a, offset);
    if (end < 0) break;
    const entry = parseEntry<unknown>(content.toString('utf8', offset, end));
    if (entry === undefined || !replay(state, entry)) break;
    offset = end + 1;
    state.segment.bytes = offset;
  }
  return state;
}

function replay(state: SegmentState & { acked: number }, entry: SpoolEntry<unknown>): boolean {
  if ('d' in entry) {
    const [first, last] = 'q' in entry ? [entry.q, entry.q] : [entry.b - entry.n + 1, entry.b];
    if (first !== state.segment.last + 1) return false;
    state.segment.last = last;
    if (entry.i !== undefined) state.ids.push({ id: entry.i, first });
    if (entry.k !== undefined && entry.p !== undefined) state.positions.set(entry.k, entry.p);
    if (entry.m !== undefined) movePositions(state.positions, entry.m);
  } else if ('m' in entry) {
    movePositions(state.positions, entry.m);
  } else if ('a' in entry) {
    state.acked = Math.max(state.acked, entry.a);
  } else {
    return false;
  }
  return true;
}

/** Applies changed positions; null removes one. */
export function movePositions(
  positions: Map<string, Position>,
  moved: Readonly<Record<string, Position | null>>,
): void {
  for (const [key, position] of Object.entries(moved)) {
    if (position === null) positions.delete(key);
    else positions.set(key, position);
  }
}

/** Reads the records of a segment in order, one chunk at a time. */
export class SegmentReader<T> {
  readonly segment: Segment;
  readonly #file: FileHandle;
  readonly #chunk: number;
  #offset = 0;

  private constructor(segment: Segment, file: FileHandle, chunk: number) {
    this.segment = segment;
    this.#file = file;
    this.#chunk = chunk;
  }

  static async open<T>(segment: Segment, chunkBytes: number = 256 * 1024): Promise<SegmentReader<T>> {
    return new SegmentReader<T>(segment, await open(segment.path, 'r'), chunkBytes);
  }

  /** The next records up to `upTo`, at most one chunk. Empty if there are none yet. Skips marks. */
  async next(upTo: number): Promise<SpoolRecord<T>[]> {
    let size = this.#chunk;
    for (;;) {
      const buffer = Buffer.allocUnsafe(Math.min(size, this.segment.bytes - this.#offset));
      if (buffer.length === 0) return [];
      const { bytesRead } = await this.#file.read(buffer, 0, buffer.length, this.#offset);
      const whole = buffer.subarray(0, bytesRead).lastIndexOf(0x0a) + 1;
      if (whole === 0) {
        if (bytesRead < size) return [];
        size *= 2; // one line is longer than the chunk
        continue;
      }
      const taken = this.#take(buffer, whole, upTo);
      this.#offset += taken.bytes;
      if (taken.records.length > 0 || taken.bytes < whole) return taken.records;
    }
  }

  #take(buffer: Buffer, whole: number, upTo: number): { records: SpoolRecord<T>[]; bytes: number } {
    const records: SpoolRecord<T>[] = [];
    let [offset, blocks] = [0, 0];
    while (offset < whole && blocks < mostBlocks) {
      const end = buffer.indexOf(0x0a, offset);
      const entry = parseEntry<T>(buffer.toString('utf8', offset, end));
      if (entry !== undefined && 'd' in entry) {
        const sequence = 'q' in entry ? entry.q : entry.b;
        if (sequence > upTo) break;
        records.push({ sequence, payload: entry.d });
        if ('b' in entry) blocks += 1;
      }
      offset = end + 1;
    }
    return { records, bytes: offset };
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}
