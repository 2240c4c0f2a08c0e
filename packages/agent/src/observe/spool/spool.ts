import { type FileHandle, mkdir, open, unlink } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { ignoreDiskFull, messageOf, SerialQueue, ShoalError, writeFileAtomic } from '@shoal/common';
import type { Logger } from 'pino';
import type { Position, SpoolHeader, SpoolRecord } from './entry.js';
import { createSegment, type OpenedSpool, openSpoolFiles } from './recover.js';
import { movePositions, type Segment, SegmentReader } from './segment.js';
import { idsAfter, newSpoolId, type SpoolId } from './spool-ids.js';

/** Options of a spool. */
export interface SpoolOptions {
  readonly directory: string;
  /** Size on disk at which the spool accepts nothing more until something is acknowledged. */
  readonly maxBytes: number;
  /** Size at which a new segment starts. Default: an eighth of `maxBytes`, at most 4 MiB. */
  readonly segmentBytes?: number;
  /**
   * Shortest time between two syncs, milliseconds: a power cut can lose that much unsent data. Default 1000.
   */
  readonly syncIntervalMs?: number;
  /** Wait before a failed write (disk full) is retried, milliseconds. Default 2000. */
  readonly retryMs?: number;
  readonly now?: () => number;
  readonly logger: Logger;
  /** Appends all of `data` to the file; tests use it to simulate a full disk. */
  readonly write?: (file: FileHandle, data: Buffer) => Promise<void>;
}

/** A payload, and the position that its source has been read to. */
export interface SpoolInput<T> {
  readonly payload: T;
  /** The payload is a block of so many items, each of which gets a sequence number. Default: 1. */
  readonly count?: number;
  readonly key?: string;
  readonly position?: Position;
  /** Other positions that belong to the payload; null: the source's file is finished. */
  readonly moved?: Readonly<Record<string, Position | null>>;
}

/**
 * A bounded queue on disk. Records have increasing sequence numbers. They are handed out once saved, and
 * deleted by segment once acknowledged. Each record and its source's position are one line, so after a crash
 * they match: nothing is read twice or skipped.
 */
export class Spool<T> {
  /** The id that the spool was created with. Records are sent under `idOf`. */
  readonly id: string;
  /** When the spool was created, milliseconds since the epoch. */
  readonly createdAt: number;
  readonly #options: Required<SpoolOptions>;
  readonly #positions: Map<string, Position>;
  readonly #segments: Segment[];
  readonly #ids: SpoolId[];
  /** The id for this run's records, until the first one is written. */
  #newId: string | undefined;
  #current: FileHandle;
  #last: number;
  #durable: number;
  #acked: number;
  #ackWritten: number;
  #reader: SegmentReader<T> | undefined;
  #readerAfter = 0;
  readonly #queue = new SerialQueue();
  #syncTimer: NodeJS.Timeout | undefined;
  #syncedAt = 0;
  #blocked: ShoalError | undefined;
  /** Blocks were written to the newest segment. */
  #hasBlocks = false;
  #closed = false;
  readonly #roomWaiters = new Set<() => void>();
  readonly #durableListeners = new Set<() => void>();

  private constructor(options: Required<SpoolOptions>, opened: OpenedSpool) {
    this.#options = options;
    this.id = opened.id;
    this.#ids = opened.ids;
    this.#newId = opened.isNew ? undefined : newSpoolId(options.now());
    this.createdAt = opened.createdAt;
    this.#positions = opened.positions;
    this.#segments = opened.segments;
    this.#current = opened.current;
    this.#last = opened.last;
    this.#durable = opened.last;
    this.#acked = opened.acked;
    this.#ackWritten = opened.acked;
  }

  /**
   * Opens or creates the spool in `directory`. Unreadable files are renamed and logged, and don't prevent the
   * start.
   */
  static async open<T>(options: SpoolOptions): Promise<Spool<T>> {
    const full = withDefaults(options);
    await mkdir(full.directory, { recursive: true, mode: 0o700 });
    return new Spool<T>(full, await openSpoolFiles(full.directory, full.now(), full.logger));
  }

  /** How far each source has been read. */
  get positions(): ReadonlyMap<string, Position> {
    return this.#positions;
  }

  /** Highest sequence number that is saved on disk and may be sent. */
  get durable(): number {
    return this.#durable;
  }

  /** Highest sequence number that the controller has acknowledged. */
  get acked(): number {
    return this.#acked;
  }

  /** Highest sequence number so far. */
  get last(): number {
    return this.#last;
  }

  /** Bytes on disk. */
  get bytes(): number {
    return this.#segments.reduce((sum, segment) => sum + segment.bytes, 0);
  }

  /** False while nothing can be accepted: too much waits to be sent, or the disk is full. */
  get hasRoom(): boolean {
    return this.#blocked === undefined && this.bytes < this.#options.maxBytes;
  }

  /** The id under which a record that isn't acknowledged is sent. */
  idOf(sequence: number): string {
    return this.#ids.findLast(({ first }) => first <= sequence)?.id ?? this.id;
  }

  /** The last record that has this id; 0 if the id is unknown. */
  lastOf(id: string): number {
    const index = this.#ids.findIndex((other) => other.id === id);
    return index < 0 ? 0 : (this.#ids[index + 1]?.first ?? this.#last + 1) - 1;
  }

  /** Calls `listener` whenever `durable` increases. Returns a function that stops this. */
  onDurable(listener: () => void): () => void {
    this.#durableListeners.add(listener);
    return () => this.#durableListeners.delete(listener);
  }

  /**
   * Appends records once there is room, and resolves when they are written (but not yet synced). Retries
   * failed writes until `signal` aborts.
   */
  async append(inputs: readonly SpoolInput<T>[], signal: AbortSignal): Promise<void> {
    if (inputs.length === 0) return;
    for (;;) {
      while (!this.hasRoom && this.#blocked === undefined) await this.#waitForRoom(signal);
      signal.throwIfAborted();
      try {
        await this.#serially(() => this.#write(inputs));
        return;
      } catch (error) {
        this.#block(error);
        await pause(this.#options.retryMs, undefined, { signal });
      }
    }
  }

  /** Saves positions that changed without a record. Null: the source's file is finished. */
  async mark(moved: Readonly<Record<string, Position | null>>): Promise<void> {
    await this.#serially(async () => {
      await this.#writeLines([JSON.stringify({ m: moved })]);
      movePositions(this.#positions, moved);
      await this.#rotateWhenLarge().catch(ignoreDiskFull);
    });
  }

  /**
   * The next saved records after `after`, in order and with the same id; about 256 KiB at most. Empty if there
   * are none yet.
   */
  async read(after: number): Promise<readonly SpoolRecord<T>[]> {
    let from = Math.max(after, this.#acked);
    while (from < this.#durable) {
      const upTo = Math.min(this.#durable, this.lastOf(this.idOf(from + 1)));
      const reader = await this.#readerFor(from);
      if (reader === undefined) return [];
      const read = await reader.next(upTo);
      this.#readerAfter = read.at(-1)?.sequence ?? this.#readerAfter;
      const records = read.filter((record) => record.sequence > from);
      if (records.length > 0) return records;
      if (read.length > 0) continue;
      const { path, last } = reader.segment;
      this.#options.logger.error({ file: path }, 'skipping records of a spool segment that cannot be read');
      from = Math.min(last, upTo);
    }
    return [];
  }

  async #readerFor(after: number): Promise<SegmentReader<T> | undefined> {
    const segment = this.#segments.find((candidate) => candidate.last > after);
    if (segment === undefined) return undefined;
    if (this.#reader?.segment === segment && this.#readerAfter <= after) return this.#reader;
    await this.#reader?.close();
    this.#reader = undefined;
    this.#reader = await SegmentReader.open<T>(segment);
    this.#readerAfter = segment.first - 1;
    return this.#reader;
  }

  /** The controller has everything up to `sequence`: deletes the segments that are complete. */
  acknowledge(sequence: number): void {
    const acked = Math.min(sequence, this.#last);
    if (acked <= this.#acked) return;
    this.#acked = acked;
    this.#scheduleSync();
    void this.#serially(() => this.#deleteAcknowledged()).catch((error: unknown) =>
      this.#options.logger.warn({ err: error }, 'deleting log segments that were sent failed'),
    );
  }

  /** Resolves when all that was written so far would survive a power cut. */
  async sync(): Promise<void> {
    await this.#serially(() => this.#sync());
  }

  /** Saves pending data and closes the files. */
  async close(): Promise<void> {
    if (this.#closed) return;
    // After a downgrade, the newest segment would be cut at its first block, and those lines sent again.
    await this.#serially(() => (this.#hasBlocks ? this.#rotate() : this.#sync())).catch(() => undefined);
    this.#closed = true;
    clearTimeout(this.#syncTimer);
    for (const wake of [...this.#roomWaiters]) wake();
    await this.#queue.idle();
    await this.#reader?.close();
    await this.#current.close();
  }

  #serially<R>(work: () => Promise<R>): Promise<R> {
    return this.#queue.run(() => {
      if (this.#closed) throw new ShoalError('spool-closed', 'the spool is closed');
      return work();
    });
  }

  async #write(inputs: readonly SpoolInput<T>[]): Promise<void> {
    await this.#rotateWhenLarge();
    let sequence = this.#last;
    const lines = inputs.map(({ payload, count = 1, key, position, moved }, index) => {
      sequence += count;
      const numbers = count === 1 ? { q: sequence } : { b: sequence, n: count };
      const id = index === 0 ? this.#newId : undefined;
      return JSON.stringify({ ...numbers, d: payload, i: id, k: key, p: position, m: moved });
    });
    await this.#writeLines(lines);
    if (this.#newId !== undefined) this.#ids.push({ id: this.#newId, first: this.#last + 1 });
    this.#newId = undefined;
    for (const { key, position, moved } of inputs) {
      if (key !== undefined && position !== undefined) this.#positions.set(key, position);
      if (moved !== undefined) movePositions(this.#positions, moved);
    }
    this.#last = sequence;
    const segment = this.#segments.at(-1);
    if (segment !== undefined) segment.last = sequence;
    this.#hasBlocks ||= inputs.some(({ count = 1 }) => count > 1);
    this.#scheduleSync();
  }

  async #writeLines(lines: readonly string[]): Promise<void> {
    const segment = this.#segments.at(-1);
    if (segment === undefined) throw new ShoalError('internal', 'the spool has no segment');
    const data = Buffer.from(`${lines.join('\n')}\n`);
    try {
      await this.#options.write(this.#current, data);
    } catch (error) {
      await this.#current.truncate(segment.bytes).catch(() => undefined);
      throw error;
    }
    segment.bytes += data.length;
    if (this.#blocked !== undefined) {
      this.#blocked = undefined;
      this.#options.logger.info({ directory: this.#options.directory }, 'the spool can be written again');
    }
  }

  #block(error: unknown): void {
    if (this.#blocked === undefined) {
      const reason = messageOf(error);
      this.#options.logger.error(
        { directory: this.#options.directory, reason },
        'the spool cannot be written; reading log files is paused until it can',
      );
    }
    this.#blocked = ShoalError.from(error, 'resource_exhausted');
  }

  async #rotateWhenLarge(): Promise<void> {
    const segment = this.#segments.at(-1);
    if (segment === undefined || segment.bytes < this.#options.segmentBytes) return;
    if (segment.last >= segment.first) await this.#rotate();
    else await this.#compact(segment);
  }

  /** Replaces a segment without records by a header. Positions keep moving while a full spool's lines are dropped. */
  async #compact(segment: Segment): Promise<void> {
    const data = Buffer.from(`${JSON.stringify(this.#header())}\n`);
    if (segment.bytes < 2 * data.length) return;
    await writeFileAtomic(segment.path, data);
    await this.#current.close();
    this.#current = await open(segment.path, 'a');
    segment.bytes = data.length;
    if (this.hasRoom) for (const wake of [...this.#roomWaiters]) wake();
  }

  #header(): SpoolHeader {
    return {
      spool: this.id,
      ids: idsAfter(this.#ids, this.#acked),
      created: this.createdAt,
      next: this.#last + 1,
      acked: this.#acked,
      positions: Object.fromEntries(this.#positions),
    };
  }

  async #rotate(): Promise<void> {
    await this.#sync();
    const next = await createSegment(this.#options.directory, this.#header());
    const old = this.#current;
    this.#current = next.file;
    this.#hasBlocks = false;
    this.#segments.push(next.segment);
    await old.close();
  }

  async #deleteAcknowledged(): Promise<void> {
    const current = this.#segments.at(-1);
    const worthCutting = current !== undefined && current.bytes * 4 >= this.#options.segmentBytes;
    if (worthCutting && current.last <= this.#acked && current.last >= current.first) {
      // On a full disk, deleting the older segments makes room.
      await this.#rotate().catch(ignoreDiskFull);
    }
    while (this.#segments.length > 1) {
      const oldest = this.#segments[0];
      if (oldest === undefined || oldest.last > this.#acked) break;
      if (this.#reader?.segment === oldest) {
        await this.#reader.close();
        this.#reader = undefined;
      }
      await unlink(oldest.path);
      this.#segments.shift();
    }
    if (this.hasRoom) for (const wake of [...this.#roomWaiters]) wake();
  }

  #scheduleSync(): void {
    if (this.#syncTimer !== undefined || this.#closed) return;
    const due = this.#syncedAt + this.#options.syncIntervalMs - this.#options.now();
    const delay = Math.min(Math.max(due, 20), this.#options.syncIntervalMs);
    this.#syncTimer = setTimeout(() => {
      this.#syncTimer = undefined;
      this.#serially(() => this.#sync()).catch((error: unknown) => {
        if (this.#closed) return;
        this.#block(error);
        this.#scheduleSync();
      });
    }, delay);
    this.#syncTimer.unref();
  }

  async #sync(): Promise<void> {
    this.#syncedAt = this.#options.now();
    if (this.#ackWritten < this.#acked) {
      const acked = this.#acked;
      // A full disk must not keep records from being sent. Without this line, some are only sent again.
      await this.#writeLines([JSON.stringify({ a: acked })]).then(() => {
        this.#ackWritten = acked;
      }, ignoreDiskFull);
    }
    const written = this.#last;
    await this.#current.datasync();
    if (written <= this.#durable) return;
    this.#durable = written;
    for (const listener of this.#durableListeners) listener();
  }

  async #waitForRoom(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (this.#closed) throw new ShoalError('spool-closed', 'the spool is closed');
    await new Promise<void>((resolve) => {
      const wake = () => {
        this.#roomWaiters.delete(wake);
        signal.removeEventListener('abort', wake);
        resolve();
      };
      this.#roomWaiters.add(wake);
      signal.addEventListener('abort', wake);
    });
    if (this.#closed) throw new ShoalError('spool-closed', 'the spool is closed');
  }
}

function withDefaults(options: SpoolOptions): Required<SpoolOptions> {
  return {
    segmentBytes: Math.min(4 * 1024 * 1024, Math.ceil(options.maxBytes / 8)),
    syncIntervalMs: 1000,
    retryMs: 2000,
    now: Date.now,
    write: (file, data) => file.appendFile(data),
    ...options,
  };
}
