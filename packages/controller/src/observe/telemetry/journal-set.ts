import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type Logger, ShoalError, validateNodeName } from '@shoal/common';
import { withDiskSlot } from './disk-semaphore.js';
import { Journal, type StoredBatch } from './journal.js';
import type { Encode, JournalRecord } from './new-blocks.js';
import { type Segment, sizeOnDisk } from './segment.js';
import { type DiskIo, realDisk } from './segment-writer.js';
import { type SequenceRange, type SequenceRanges, spoolKey } from './sequence-ranges.js';

/** How much is kept. Older records are deleted, and the oldest ones if the total is too large. */
export interface Retention {
  readonly ageMs: number;
  /** For all nodes together. */
  readonly bytes: number;
}

export interface JournalSetOptions<T> {
  /** Contains one directory per node. */
  readonly dir: string;
  readonly retention: Retention;
  /** ms since the epoch. */
  readonly now: () => number;
  readonly io?: Partial<DiskIo>;
  /** Default: 8 MiB, or less if retention keeps less than 64 MiB. */
  readonly segmentBytes?: number;
  /** Files are closed at this age, ms. Default: a day, or less if retention keeps less than four days. */
  readonly segmentMs?: number;
  /** Whether to close a node's open segment before that. `journals`: how many there are. Default: no. */
  readonly closesEarly?: (open: Readonly<Segment>, journals: number) => boolean;
  /** Keeps the journals within `retention.bytes`; false: it must run again. Default: deletes the oldest segments. */
  readonly trim?: (journals: readonly Journal<T>[]) => Promise<boolean>;
  /** How often retention runs, ms. Default: a minute. */
  readonly retainEveryMs?: number;
  /** Called after each run of retention. Segments may have been closed. */
  readonly onRetained?: () => void;
  /** Logs a warning if deleting old records fails. */
  readonly logger: Logger;
  /** See `JournalOptions`. */
  readonly isShared?: boolean;
  readonly encode?: Encode<T>;
  readonly onStored: (node: string, batch: StoredBatch<T>) => void;
}

const mib = 1024 * 1024;
const retentionTickMs = 60_000;
const dayMs = 86_400_000;

/** The default of `segmentMs`. Records can outlast their age by this much. */
export function longestSegmentMs({ ageMs }: Retention): number {
  return Math.min(dayMs, ageMs / 4);
}

/** The journals of all nodes, with retention. */
export class JournalSet<T> {
  readonly #options: JournalSetOptions<T>;
  readonly #journals = new Map<string, Journal<T>>();
  readonly #opening = new Map<string, Promise<Journal<T>>>();
  readonly #timer: NodeJS.Timeout;
  #retaining: Promise<void> | undefined;
  #closed = false;

  private constructor(options: JournalSetOptions<T>) {
    this.#options = options;
    this.#timer = setInterval(() => this.#retainLater(), options.retainEveryMs ?? retentionTickMs);
    this.#timer.unref();
  }

  static async open<T>(options: JournalSetOptions<T>): Promise<JournalSet<T>> {
    await mkdir(options.dir, { recursive: true, mode: 0o700 });
    const set = new JournalSet(options);
    const entries = await readdir(options.dir, { withFileTypes: true });
    const nodes = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
    // One after another, each file operation would wait behind the handshakes of returning agents.
    const opened = await Promise.all(nodes.map(async (node) => [node, await set.#journal(node)] as const));
    // Their order must not depend on which one was faster.
    set.#journals.clear();
    for (const [node, journal] of opened) set.#journals.set(node, journal);
    await set.retain();
    return set;
  }

  get nodes(): readonly string[] {
    return [...this.#journals.keys()];
  }

  /** Each node with its journal. */
  get entries(): readonly (readonly [node: string, journal: Journal<T>])[] {
    return [...this.#journals];
  }

  get all(): readonly Journal<T>[] {
    return [...this.#journals.values()];
  }

  get bytes(): number {
    return this.all.reduce((sum, journal) => sum + journal.bytes, 0);
  }

  /** The journal of a node; undefined if it never sent anything. */
  get(node: string): Journal<T> | undefined {
    return this.#journals.get(node);
  }

  /** What was stored from one node, or from all. */
  held(only?: string): SequenceRanges {
    const nodes = this.nodes.filter((node) => node === (only ?? node));
    const held = nodes.flatMap((node) =>
      (this.get(node)?.keptRuns ?? []).map(([spool, runs]) => [spoolKey(node, spool), runs] as const),
    );
    return Object.fromEntries(held);
  }

  async append(
    node: string,
    spool: string,
    records: readonly JournalRecord<T>[],
    sent?: SequenceRange,
  ): Promise<number> {
    if (this.#closed) throw new ShoalError('telemetry-closed', 'The telemetry storage is closed');
    return (await this.#journal(node)).append(spool, records, sent);
  }

  async #journal(node: string): Promise<Journal<T>> {
    const known = this.#journals.get(node) ?? this.#opening.get(node);
    if (known !== undefined) return known;
    // The name is used as a directory name.
    validateNodeName(node);
    const opening = withDiskSlot(() =>
      Journal.open<T>({
        dir: join(this.#options.dir, node),
        now: this.#options.now,
        isShared: this.#options.isShared === true,
        encode: this.#options.encode,
        io: { ...realDisk, ...this.#options.io },
        segmentBytes:
          this.#options.segmentBytes ?? Math.min(8 * mib, Math.ceil(this.#options.retention.bytes / 8)),
        onStored: (batch) => this.#options.onStored(node, batch),
        onClosed: () => this.#retainLater(),
      }),
    );
    this.#opening.set(node, opening);
    try {
      const journal = await opening;
      this.#journals.set(node, journal);
      return journal;
    } finally {
      this.#opening.delete(node);
    }
  }

  /** Deletes records beyond the retention. Also done every minute and whenever a segment is closed. */
  retain(): Promise<void> {
    this.#retaining ??= this.#retain().finally(() => {
      this.#retaining = undefined;
    });
    return this.#retaining;
  }

  /** Runs in the background. After a failure it is tried again a minute later. */
  #retainLater(): void {
    this.retain().catch((err: unknown) => this.#options.logger.warn({ err }, 'old telemetry not deleted'));
  }

  async #retain(): Promise<void> {
    const { ageMs } = this.#options.retention;
    const now = this.#options.now();
    const oldest = now - ageMs;
    const journals = this.all;
    const { segmentMs = longestSegmentMs(this.#options.retention), trim } = this.#options;
    const isDue = (open: Readonly<Segment>): boolean =>
      open.firstReceived < now - segmentMs || this.#options.closesEarly?.(open, journals.length) === true;
    for (const journal of journals) await journal.maintain(isDue);
    for (const journal of journals) {
      for (const segment of journal.deletable) if (segment.received < oldest) await journal.delete(segment);
    }
    if (trim === undefined) await this.#deleteOldest(journals);
    else if (!(await trim(journals))) setImmediate(() => this.#closed || this.#retainLater());
    this.#options.onRetained?.();
  }

  async #deleteOldest(journals: readonly Journal<T>[]): Promise<void> {
    const { bytes } = this.#options.retention;
    let total = this.bytes;
    // Each journal's segments are in order, so only its first ones can be the oldest.
    const segments = journals
      .flatMap((journal) =>
        oldestOf(journal.deletable, total - bytes).map((segment) => ({ journal, segment })),
      )
      .sort((a, b) => a.segment.received - b.segment.received);
    for (const { journal, segment } of segments) {
      if (total <= bytes) break;
      total -= sizeOnDisk(segment);
      await journal.delete(segment);
    }
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    clearInterval(this.#timer);
    await this.#retaining?.catch(() => undefined);
    for (const journal of this.#journals.values()) await journal.stop();
  }
}

/** The fewest first segments that take at least this much space. */
function oldestOf(segments: readonly Readonly<Segment>[], bytes: number): readonly Readonly<Segment>[] {
  let count = 0;
  for (let sum = 0; sum < bytes && count < segments.length; count += 1)
    sum += sizeOnDisk(segments[count] as Segment);
  return segments.slice(0, count);
}
