import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { diskError, diskFullBytes, requireSpace, ShoalError } from '@shoal/common';
import type { BlockHeader } from './block.js';
import { type Checkpoint, readCheckpoint, writeCheckpoint } from './checkpoint.js';
import { findSegments } from './find-segments.js';
import { HighWaterMarks } from './high-water-marks.js';
import { type Batch, type Encode, type JournalRecord, newBlocks } from './new-blocks.js';
import type { SegmentPlace } from './packs/pieces.js';
import { openIfExists, readPart } from './read-part.js';
import { addBlock, emptySegment, packFile, type Segment, segmentFile, sizeOnDisk } from './segment.js';
import { type DiskIo, SegmentWriter } from './segment-writer.js';
import type { SequenceRange } from './sequence-ranges.js';

/** Durable records and their position. */
export interface StoredBatch<T> {
  readonly header: Pick<BlockHeader, 'spool' | 'shared' | 'received' | 'count'>;
  readonly segment: number;
  readonly offset: number;
  readonly records: readonly JournalRecord<T>[];
}

export interface JournalOptions<T> {
  readonly dir: string;
  readonly now: () => number;
  readonly io: DiskIo;
  /** Segments are closed at this size, or at four times as much when decompressed. */
  readonly segmentBytes: number;
  /** How many spools are tracked. Default: enough for one node. */
  readonly maxSpools?: number;
  /** Whether other controllers may get the same records. Default: false. */
  readonly isShared?: boolean;
  /** Default: the records' texts. */
  readonly encode?: Encode<T> | undefined;
  readonly onStored: (batch: StoredBatch<T>) => void;
  /** Called when a segment was closed. */
  readonly onClosed: () => void;
}

interface Pending<T> extends Batch<T> {
  readonly resolve: (upto: number) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * All records of a node on disk, in append-only segments of which the last is open. Appends that arrive while
 * the disk is busy are written together with one sync.
 */
export class Journal<T> {
  readonly #options: JournalOptions<T>;
  readonly #held: HighWaterMarks;
  /** Closed segments, oldest first. */
  readonly #closed: Segment[];
  #active: Segment | undefined;
  #writer: SegmentWriter | undefined;
  #nextNumber: number;
  /**
   * Segments in the stored checkpoint. Only these can be deleted without losing track of what was received.
   */
  #checkpointed: ReadonlySet<number>;
  #pending: Pending<T>[] = [];
  #busy: Promise<void> | undefined;
  #stopped = false;
  #duplicates = 0;
  /** Packs were merged since the last checkpoint. */
  #isOutdated = false;
  #deletedUntil: number | undefined;

  private constructor(
    options: JournalOptions<T>,
    checkpoint: Checkpoint,
    segments: readonly Segment[],
    held: HighWaterMarks,
  ) {
    this.#options = options;
    this.#held = held;
    this.#checkpointed = new Set(checkpoint.segments.map(({ number }) => number));
    const last = segments.at(-1);
    const reopen =
      last !== undefined && last.packedBytes === undefined && !this.#checkpointed.has(last.number);
    this.#active = reopen ? last : undefined;
    this.#closed = reopen ? segments.slice(0, -1) : [...segments];
    const highest = Math.max(0, ...this.#checkpointed, last?.number ?? 0);
    this.#nextNumber = highest + 1;
    this.#deletedUntil = checkpoint.deletedUntil;
    const present = new Set(segments.map(({ number }) => number));
    for (const segment of checkpoint.segments) if (!present.has(segment.number)) this.#noteDeleted(segment);
  }

  #noteDeleted({ received }: Readonly<Segment>): void {
    this.#deletedUntil = Math.max(this.#deletedUntil ?? 0, received);
  }

  /**
   * Opens or creates a journal. Closed segments come from the checkpoint, others are read. An incomplete end
   * is cut off at the next append.
   */
  static async open<T>(options: JournalOptions<T>): Promise<Journal<T>> {
    await mkdir(options.dir, { recursive: true, mode: 0o700 });
    const checkpoint = await readCheckpoint(options.dir);
    const held = new HighWaterMarks(checkpoint.held, options.maxSpools);
    return new Journal(options, checkpoint, await findSegments(options.dir, checkpoint, held), held);
  }

  /** All segments, oldest first. */
  get segments(): readonly Readonly<Segment>[] {
    return this.#active === undefined ? this.#closed : [...this.#closed, this.#active];
  }

  /** Segments that can be deleted, oldest first. */
  get deletable(): readonly Readonly<Segment>[] {
    return this.#closed.filter(({ number }) => this.#checkpointed.has(number));
  }

  /** The highest stored sequence number of a spool; 0: none. */
  upto(spool: string): number {
    return this.#held.upto(spool);
  }

  /** What was stored from each spool. */
  get runs(): HighWaterMarks['runs'] {
    return this.#held.runs;
  }

  /** The same without the spools whose records were all deleted. */
  get keptRuns(): HighWaterMarks['runs'] {
    return this.#held.runsSince(
      this.segments.reduce(
        (first, { firstReceived }) => Math.min(first, firstReceived),
        Number.POSITIVE_INFINITY,
      ),
    );
  }

  /** Nothing that was received since this time has been deleted. */
  get completeSince(): number {
    if (this.#deletedUntil !== undefined) return this.#deletedUntil + 1;
    const [first] = this.segments;
    // Segments are numbered from 1.
    return first === undefined || first.number === 1 ? 0 : first.firstReceived;
  }

  /** Records that were dropped since it was opened, because it had them already. */
  get duplicates(): number {
    return this.#duplicates;
  }

  /** Size on disk. */
  get bytes(): number {
    return this.#closed.reduce((sum, segment) => sum + sizeOnDisk(segment), this.#active?.bytes ?? 0);
  }

  /** Where a segment is, and how long it is now. */
  placeOf({ number, bytes, inflated }: Readonly<Segment>): SegmentPlace {
    return { dir: this.#options.dir, number, bytes, inflated };
  }

  /** The durable content of an unpacked segment; empty if retention has just deleted it. */
  async read({ number, bytes }: Readonly<Segment>): Promise<Buffer> {
    const file = await openIfExists(join(this.#options.dir, segmentFile(number)));
    return file === undefined ? Buffer.alloc(0) : readPart(file, 0, bytes).finally(() => file.close());
  }

  /**
   * Stores new records. Once they are durable, it resolves with the highest stored sequence number of the
   * spool. `sent`: see `Batch`.
   */
  append(spool: string, records: readonly JournalRecord<T>[], sent?: SequenceRange): Promise<number> {
    if (this.#stopped)
      return Promise.reject(new ShoalError('telemetry-closed', 'The telemetry storage is closed'));
    return new Promise((resolve, reject) => {
      this.#pending.push({ spool, records, sent, resolve, reject });
      this.#busy ??= this.#work();
    });
  }

  /** Runs `first`, then writes all pending records, even if `first` failed. Only one call runs at a time. */
  async #work(first?: () => Promise<void>): Promise<void> {
    let failure: unknown;
    try {
      await first?.();
    } catch (thrown) {
      failure = thrown;
    }
    while (this.#pending.length > 0) {
      const group = this.#pending;
      this.#pending = [];
      try {
        await this.#write(group);
        for (const pending of group) this.#confirm(pending);
      } catch (thrown) {
        const error = diskError(thrown, this.#options.dir);
        for (const { reject } of group) reject(error);
      }
    }
    this.#busy = undefined;
    if (failure !== undefined) throw failure;
  }

  #confirm({ spool, sent, resolve }: Pending<T>): void {
    if (sent !== undefined) this.#held.note(spool, sent);
    resolve(this.#held.upto(spool));
  }

  async #write(group: readonly Pending<T>[]): Promise<void> {
    const { now, isShared, encode } = this.#options;
    const prepared = newBlocks(
      group,
      this.#held,
      { received: now(), ...(isShared ? { shared: true } : {}) },
      encode,
    );
    for (const { records } of group) for (const { count = 1 } of records) this.#duplicates += count;
    for (const { header } of prepared) this.#duplicates -= header.count;
    const [first] = prepared;
    if (first === undefined) return;
    // Logs and stats can wait on the nodes. The controller's state needs the last space.
    requireSpace(this.#options.dir, diskFullBytes);
    const { segment, writer } = await this.#open();
    try {
      await writer.append(
        prepared.length === 1 ? first.data : Buffer.concat(prepared.map(({ data }) => data)),
      );
    } catch (thrown) {
      // Somebody deleted the file. The node sends the records again, and they start a new one.
      if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') await this.#close();
      throw thrown;
    }
    for (const { header, records, data } of prepared) {
      const offset = segment.bytes;
      addBlock(segment, { ...header, bytes: data.length }, data.length);
      this.#held.raise(header);
      this.#options.onStored({ header, segment: segment.number, offset, records });
    }
    if (Math.max(segment.bytes, (segment.inflated ?? 0) / 4) >= this.#options.segmentBytes)
      await this.#close();
  }

  async #open(): Promise<{ segment: Segment; writer: SegmentWriter }> {
    const segment = this.#active ?? emptySegment(this.#nextNumber);
    if (this.#writer === undefined) {
      const path = join(this.#options.dir, segmentFile(segment.number));
      this.#writer = await SegmentWriter.open(path, segment.bytes, this.#options.io);
    }
    if (this.#active === undefined) this.#nextNumber += 1;
    this.#active = segment;
    return { segment, writer: this.#writer };
  }

  /**
   * Closes the segment; the next append starts a new one. If the checkpoint can't be written now, a later one
   * includes it.
   */
  async #close(): Promise<void> {
    const segment = this.#active;
    this.#writer = undefined;
    if (segment === undefined || segment.records === 0) return;
    this.#active = undefined;
    this.#closed.push(segment);
    await this.#checkpoint();
    this.#options.onClosed();
  }

  async #checkpoint(): Promise<void> {
    const segments = [...this.#closed];
    this.#isOutdated = false;
    try {
      await writeCheckpoint(this.#options.dir, {
        format: 1,
        held: this.#held.toJSON(),
        segments,
        deletedUntil: this.#deletedUntil,
      });
      this.#checkpointed = new Set(segments.map(({ number }) => number));
    } catch (thrown) {
      if (!ShoalError.is(thrown)) throw thrown;
    }
  }

  /**
   * Closes the open segment if it is due, so that it can be packed and deleted. Also writes a checkpoint that
   * failed before, or is outdated.
   */
  async maintain(isDue: (open: Readonly<Segment>) => boolean): Promise<void> {
    const mustClose = (): boolean => this.#active !== undefined && isDue(this.#active);
    const isMissing = (): boolean =>
      this.#closed.some(({ number }) => this.#isOutdated || !this.#checkpointed.has(number));
    if (!mustClose() && !isMissing()) return;
    do await this.#idle();
    while (this.#busy !== undefined);
    if (this.#stopped || !(mustClose() || isMissing())) return;
    this.#busy = this.#work(() => (mustClose() ? this.#close() : this.#checkpoint()));
    await this.#busy;
  }

  /** Replaces a deletable segment with its pack. `write` creates that. */
  async pack(segment: Readonly<Segment>, write: () => Promise<Segment>): Promise<void> {
    const find = (): Segment | undefined => this.#closed.find((closed) => closed === segment);
    // Retention can delete the segment at any time.
    const packed = await write().catch((thrown: unknown) => {
      if (find() !== undefined) throw thrown;
    });
    const replaced = find() === undefined ? packFile(segment.number) : segmentFile(segment.number);
    await rm(join(this.#options.dir, replaced), { force: true });
    Object.assign(segment, packed);
  }

  /** Notes that the last of these consecutive packs was rewritten with the lines of all, and deletes the others. */
  async replace(packs: readonly Readonly<Segment>[], rewritten: Segment): Promise<void> {
    const first = this.#closed.findIndex(({ number }) => number === packs[0]?.number);
    this.#closed.splice(first, packs.length, rewritten);
    for (const { number } of packs.slice(0, -1)) {
      this.#isOutdated = true;
      await rm(join(this.#options.dir, packFile(number)), { force: true });
    }
  }

  /** Waits for current writes. Their errors are reported to their callers. */
  async #idle(): Promise<void> {
    while (this.#busy !== undefined) await this.#busy.catch(() => undefined);
  }

  async delete(segment: Readonly<Segment>): Promise<void> {
    const index = this.#closed.findIndex(({ number }) => number === segment.number);
    if (index === -1 || !this.#checkpointed.has(segment.number)) return;
    this.#closed.splice(index, 1);
    this.#noteDeleted(segment);
    for (const file of [segmentFile, packFile])
      await rm(join(this.#options.dir, file(segment.number)), { force: true });
  }

  /** Finishes pending writes and refuses new ones. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#idle();
  }
}
