import { cursorSeries, type Logger, type LogLine, type LogRecord__Output, ShoalError } from '@shoal/common';
import { BoundedQueue } from '../store/bounded-queue.js';
import { type Arrival, arrivedLines } from './arrived-lines.js';
import { type Holdings, runOf } from './holdings.js';
import type { StoredBatch } from './journal.js';
import { JournalSet, type Retention } from './journal-set.js';
import { createLineMatcher } from './line-matcher.js';
import { fitsNode, linesOf, type StoredLine, toJournalRecord } from './log-line.js';
import { searchLogs } from './log-search.js';
import type { DiskIo } from './segment-writer.js';
import type { FollowQuery, LogQuery, LogStorage } from './storage.js';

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
}

/** An open log storage, with figures for metrics. */
export interface OpenLogStorage extends LogStorage {
  /** Lines stored and duplicates dropped since it was opened. */
  readonly counts: { readonly lines: number; readonly duplicates: number };
  /** Size on disk. */
  readonly bytes: number;
  /** What was stored from one node, or from all. */
  held(node?: string): Holdings;
  /** The lines that were received since a time, ms since the epoch, in that order. */
  arrived(query: LogQuery, since: number): AsyncIterable<Arrival>;
  /** `existing`: the lines that come first. Default: those of this storage. */
  follow(query: FollowQuery, signal: AbortSignal, existing?: AsyncIterable<LogLine>): AsyncIterable<LogLine>;
  /** Deletes lines beyond the retention; done automatically every minute. */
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

type Follower = (node: string, batch: StoredBatch<StoredLine>) => void;

function isAfter(line: LogLine, last: ReadonlyMap<string, string>): boolean {
  return last.size === 0 || line.cursor > (last.get(cursorSeries(line)) ?? '');
}

class FileLogStorage implements OpenLogStorage {
  readonly #now: () => number;
  readonly #journals: JournalSet<StoredLine>;
  readonly #followers: Set<Follower>;
  readonly #queues = new Set<BoundedQueue<LogLine>>();
  #lines = 0;
  #offered = 0;

  constructor(now: () => number, journals: JournalSet<StoredLine>, followers: Set<Follower>) {
    this.#now = now;
    this.#journals = journals;
    this.#followers = followers;
    followers.add((_node, { records }) => {
      this.#lines += records.length;
    });
  }

  get counts(): { readonly lines: number; readonly duplicates: number } {
    return { lines: this.#lines, duplicates: this.#offered - this.#lines };
  }

  get bytes(): number {
    return this.#journals.bytes;
  }

  async append(node: string, spoolId: string, records: readonly LogRecord__Output[]): Promise<number> {
    const now = this.#now();
    const converted = records.map((record) => toJournalRecord(record, now));
    const upto = await this.#journals.append(node, spoolId, converted, runOf(records));
    this.#offered += records.length;
    return upto;
  }

  search(query: LogQuery): Promise<{ lines: readonly LogLine[]; truncated: boolean }> {
    return searchLogs(this.#journals, query);
  }

  held(node?: string): Holdings {
    return this.#journals.held(node);
  }

  arrived(query: LogQuery, since: number): AsyncIterable<Arrival> {
    return arrivedLines(this.#journals, query, since);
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
    const matcher = query.grep === undefined ? undefined : createLineMatcher(query.grep, followBudgetMs);
    const follower: Follower = (node, { records, ...place }) => {
      if (!fitsNode(node, query)) return;
      const stored = records.map(({ item }) => item);
      const lines = linesOf(node, place, stored, query);
      const matches = matcher?.(lines);
      for (const [index, line] of lines.entries()) {
        if (matches === undefined || matches[index] === true) queue.push(line);
      }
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

  retain(): Promise<void> {
    return this.#journals.retain();
  }

  async close(): Promise<void> {
    for (const queue of [...this.#queues]) queue.end();
    await this.#journals.close();
  }
}

/** Opens the storage of log lines. Incomplete writes from a crash are cut off. */
export async function openLogStorage(options: LogStorageOptions): Promise<OpenLogStorage> {
  const followers = new Set<Follower>();
  const journals = await JournalSet.open<StoredLine>({
    ...options,
    onStored: (node, batch) => {
      for (const follower of followers) follower(node, batch);
    },
  });
  return new FileLogStorage(options.now, journals, followers);
}
