import { cursorSeries, type Logger, type LogLine, ShoalError } from '@shoal/common';
import { BoundedQueue } from '../../base/store/bounded-queue.js';
import { type Arrival, arrivedLines } from './arrived-lines.js';
import type { StoredBatch } from './journal.js';
import { JournalSet, type Retention } from './journal-set.js';
import { lastSequence, writesOf } from './log-intake.js';
import { contentOf, decoded, type LineBlock, type LogItem, logLineOf } from './log-line.js';
import { mayHaveAll } from './packs/bloom.js';
import { encodeLineBlock } from './packs/columns.js';
import { decodeCompressed } from './packs/compressed-lines.js';
import { packSegment } from './packs/pack-segment.js';
import { Packer } from './packs/packer.js';
import { isWorthPacking } from './packs/worth-packing.js';
import { endOf, type ReadBlocks, type ReadPosition, readAfter } from './read-in-order.js';
import { FairRetention } from './retention/fair-retention.js';
import { sumUsage, usageIn } from './retention/usage.js';
import { type CountQuery, countLines, countQuery } from './search/histogram.js';
import { createLineFilter, fitsNode, type LineFilter } from './search/line-filter.js';
import { searchLogs } from './search/log-search.js';
import { isSmall, type ScanDeps, segmentsOf } from './search/scan.js';
import { inWorker, workerCount } from './search/workers.js';
import type { DiskIo } from './segment-writer.js';
import { rangeOf, type SequenceRanges } from './sequence-ranges.js';
import type {
  FollowQuery,
  FoundLines,
  HistogramQuery,
  LogHistogram,
  LogQuery,
  LogStorage,
  LogUsage,
  ReceivedBlock,
  ReceivedLine,
} from './storage.js';

export interface LogStorageOptions {
  /** Contains one directory per node. */
  readonly dir: string;
  readonly retention: Retention;
  /** ms since the epoch. */
  readonly now: () => number;
  /** Logs a warning if deleting old records fails. */
  readonly logger: Logger;
  /** Whether other controllers may get the same lines. Default: false. */
  readonly isShared?: boolean;
  /** For tests that make the disk fail. */
  readonly io?: Partial<DiskIo>;
  /** For tests. */
  readonly segmentBytes?: number;
  /** Time limit of a search, ms. Default: 15 s. */
  readonly searchMs?: number;
}

/** An open log storage, with figures for metrics. */
export interface OpenLogStorage extends LogStorage {
  /** Lines stored and duplicates dropped since it was opened. */
  readonly counts: { readonly lines: number; readonly duplicates: number };
  /** Size on disk. */
  readonly bytes: number;
  readonly limits: Pick<LogUsage, 'maxBytes' | 'maxAgeMs'>;
  /** What was stored from one node, or from all. */
  held(node?: string): SequenceRanges;
  /** The lines that were received since a time, ms since the epoch, in that order. */
  arrived(query: LogQuery, since: number): AsyncIterable<Arrival>;
  /** `histogram` with given steps. */
  count(query: CountQuery): Promise<LogHistogram>;
  /** The position after the last line of each node. */
  ends(): ReadonlyMap<string, ReadPosition>;
  /** The next lines of a node in order of arrival, and the position after them. See `readAfter`. */
  read(
    node: string,
    after: ReadPosition,
  ): Promise<({ lines: readonly LogLine[] } & Omit<ReadBlocks, 'blocks'>) | undefined>;
  /** `existing`: the lines that come first. Default: those of this storage. */
  follow(query: FollowQuery, signal: AbortSignal, existing?: AsyncIterable<LogLine>): AsyncIterable<LogLine>;
  /** Packs segments and deletes lines beyond the retention; done automatically every ten seconds. */
  retain(): Promise<void>;
  /** Ends all followers. Appended lines are durable. */
  close(): Promise<void>;
}

/** How many lines a follower can be behind. */
const maxLag = 10_000;
/** How many existing lines a follower gets first. */
export const defaultBacklog = 20;
/** Time limit for a follower's pattern, ms; lower than for a search, because it runs for all new lines. */
const followBudgetMs = 100;
const retainEveryMs = 10_000;

type Follower = (node: string, batch: StoredBatch<LogItem>) => void;

function isAfter(line: LogLine, last: ReadonlyMap<string, string>): boolean {
  return last.size === 0 || line.cursor > (last.get(cursorSeries(line)) ?? '');
}

/** A new batch for a follower, unless it certainly has no match. */
function blocksFor(filter: LineFilter, { records, ...place }: StoredBatch<LogItem>): LineBlock[] {
  const content = contentOf(records);
  if (Array.isArray(content)) return [{ ...place, lines: content.map(decoded) }];
  if (!filter.hasSource(content.service, content.source) || !mayHaveAll(content.bloom, filter.words))
    return [];
  return [{ ...place, ...decodeCompressed(content, place.header.count, filter) }];
}

class FileLogStorage implements OpenLogStorage {
  readonly #now: () => number;
  readonly #journals: JournalSet<LogItem>;
  readonly #scan: ScanDeps;
  readonly #packer: Packer;
  readonly #retention: FairRetention;
  readonly limits: OpenLogStorage['limits'];
  readonly #followers: Set<Follower>;
  readonly #queues = new Set<BoundedQueue<LogLine>>();
  #lines = 0;

  constructor(
    { now, logger, retention: limits, searchMs = 15_000 }: LogStorageOptions,
    journals: JournalSet<LogItem>,
    { packer, retention }: { readonly packer: Packer; readonly retention: FairRetention },
    followers: Set<Follower>,
  ) {
    this.#now = now;
    this.#journals = journals;
    this.#scan = { journals, logger, searchMs };
    this.#packer = packer;
    this.#retention = retention;
    this.limits = { maxBytes: limits.bytes, maxAgeMs: limits.ageMs };
    this.#followers = followers;
    followers.add((_node, { header }) => {
      this.#lines += header.count;
    });
  }

  get counts(): { readonly lines: number; readonly duplicates: number } {
    const duplicates = this.#journals.all.reduce((sum, journal) => sum + journal.duplicates, 0);
    return { lines: this.#lines, duplicates };
  }

  get bytes(): number {
    return this.#journals.bytes;
  }

  async append(
    node: string,
    spoolId: string,
    lines: readonly ReceivedLine[],
    blocks: readonly ReceivedBlock[] = [],
  ): Promise<number> {
    const numbered = blocks.filter((block) => Number.isSafeInteger(lastSequence(block)));
    let upto = 0;
    for await (const records of writesOf(lines, numbered, {
      node,
      now: this.#now(),
      logger: this.#scan.logger,
    })) {
      upto = await this.#journals.append(node, spoolId, records, rangeOf(records));
    }
    // The node also waits for the acknowledgment of an invalid block.
    const last = numbered.at(-1);
    return last === undefined || upto > last.firstSequence ? upto : lastSequence(last);
  }

  search(query: LogQuery): Promise<FoundLines> {
    return this.#retention.withoutMerges(() => searchLogs(this.#scan, query));
  }

  histogram(query: HistogramQuery): Promise<LogHistogram> {
    return this.count(countQuery(query, this.#now()));
  }

  count(query: CountQuery): Promise<LogHistogram> {
    return this.#retention.withoutMerges(() => countLines(this.#scan, query));
  }

  async usage(query: LogQuery): Promise<LogUsage> {
    const sources = sumUsage(usageIn(segmentsOf(this.#scan, query), query));
    return { sources, ...this.limits };
  }

  ends(): ReadonlyMap<string, ReadPosition> {
    return new Map(this.#journals.entries.map(([node, journal]) => [node, endOf(journal)]));
  }

  async read(node: string, after: ReadPosition): ReturnType<OpenLogStorage['read']> {
    const journal = this.#journals.get(node);
    const read = journal && (await readAfter(journal, after, this.#scan.logger));
    if (read === undefined) return undefined;
    const lines = read.blocks.flatMap((block) =>
      block.lines.map((stored, row) =>
        logLineOf(node, { stored, block, index: block.indexes?.[row] ?? row }),
      ),
    );
    return { lines, next: read.next, hasGaps: read.hasGaps === true };
  }

  held(node?: string): SequenceRanges {
    return this.#journals.held(node);
  }

  arrived(query: LogQuery, since: number): AsyncIterable<Arrival> {
    return arrivedLines(this.#scan, query, since);
  }

  async *follow(
    query: FollowQuery,
    signal: AbortSignal,
    existing: AsyncIterable<LogLine> = this.#existing(query),
  ): AsyncGenerator<LogLine> {
    const { queue, stop } = this.#subscribe(query);
    signal.addEventListener('abort', stop, { once: true });
    try {
      if (signal.aborted) return;
      // Lines stored while the existing ones were read are in both.
      const sent = new Set<string>();
      const last = new Map<string, string>();
      for await (const line of existing) {
        if (signal.aborted) return;
        if (query.arrivedWithin === undefined) sent.add(line.cursor);
        else last.set(cursorSeries(line), line.cursor);
        yield line;
      }
      for await (const line of queue) {
        if (isAfter(line, last) && !sent.delete(line.cursor)) yield line;
      }
    } finally {
      signal.removeEventListener('abort', stop);
      stop();
    }
  }

  async *#existing({
    backlog: limit = defaultBacklog,
    arrivedWithin,
    ...query
  }: FollowQuery): AsyncGenerator<LogLine> {
    if (arrivedWithin !== undefined)
      for await (const { lines } of this.arrived(query, this.#now() - arrivedWithin)) yield* lines;
    else if (limit > 0) yield* (await this.search({ ...query, limit })).lines;
  }

  #subscribe(query: LogQuery): { queue: BoundedQueue<LogLine>; stop: () => void } {
    const filter = createLineFilter(query, followBudgetMs);
    const follower: Follower = (node, batch) => {
      if (!fitsNode(node, query)) return;
      const lines = filter.select(node, blocksFor(filter, batch)).map((placed) => logLineOf(node, placed));
      // One compressed block can have more lines than a follower may be behind.
      if (batch.records.length === 1) queue.pushAll(lines);
      else for (const line of lines) queue.push(line);
    };
    const queue = new BoundedQueue<LogLine>(maxLag, () => {
      this.#followers.delete(guarded);
      this.#queues.delete(queue);
    });
    // A pattern that takes too long ends its follower, but doesn't affect the append.
    const guarded: Follower = (node, batch) => {
      try {
        follower(node, batch);
      } catch (thrown) {
        queue.fail(ShoalError.from(thrown));
      }
    };
    this.#followers.add(guarded);
    this.#queues.add(queue);
    return { queue, stop: () => void queue.return() };
  }

  async retain(): Promise<void> {
    await this.#journals.retain();
    await this.#packer.run();
    // Single sources can only be deleted from packs.
    await this.#journals.retain();
  }

  async close(): Promise<void> {
    for (const queue of [...this.#queues]) queue.end();
    await this.#packer.stop();
    await this.#journals.close();
  }
}

/** Opens the storage of log lines. Incomplete writes from a crash are cut off. */
export async function openLogStorage(options: LogStorageOptions): Promise<OpenLogStorage> {
  const followers = new Set<Follower>();
  const retention = new FairRetention(options);
  let packer: Packer | undefined;
  const journals = await JournalSet.open<LogItem>({
    ...options,
    encode: encodeLineBlock,
    retainEveryMs,
    trim: (all) => retention.trim(all),
    closesEarly: (open, nodes) =>
      isWorthPacking(open, { nodes, retainedBytes: options.retention.bytes, now: options.now() }),
    onRetained: () => void packer?.run(),
    onStored: (node, batch) => {
      for (const follower of followers) follower(node, batch);
    },
  });
  packer = new Packer(
    journals,
    (place) => (isSmall(place) ? packSegment(place) : inWorker('pack', place)),
    // One thread stays free for searches, and one core for the lines that arrive.
    { ...options, atOnce: workerCount - 1 },
  );
  return new FileLogStorage(options, journals, { packer, retention }, followers);
}
