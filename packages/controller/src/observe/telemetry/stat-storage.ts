import type { Logger, StatSample__Output, StatSeries } from '@shoal/common';
import { blocksOf, recordsOf } from './block.js';
import { withDiskSlot } from './disk-semaphore.js';
import type { Journal } from './journal.js';
import { JournalSet, type Retention } from './journal-set.js';
import type { JournalRecord } from './new-blocks.js';
import { isRepeated } from './repeated-sample.js';
import type { DiskIo } from './segment-writer.js';
import { holds, rangeOf, type SequenceRanges } from './sequence-ranges.js';
import { type ResolvedStatQuery, resolveStatQuery, StatBuckets } from './stat-buckets.js';
import { type Sample, StatRing } from './stat-ring.js';
import type { StatQuery, StatStorage } from './storage.js';
import type { OpenTrafficStorage } from './traffic/traffic-storage.js';

export interface StatStorageOptions {
  /** Contains one directory per node. */
  readonly dir: string;
  readonly retention: Retention;
  /** ms since the epoch. */
  readonly now: () => number;
  /** How many samples of each node stay in memory. Default: 360, an hour with one every 10 s. */
  readonly recentSamples?: number;
  /** Fewer stay if all nodes together would have more than this. Default: 500,000. */
  readonly recentSamplesInAll?: number;
  /** Stores the requests in samples. Default: they are dropped. */
  readonly traffic?: Pick<OpenTrafficStorage, 'append'>;
  /** Logs a warning if deleting old records fails. */
  readonly logger: Logger;
  /** For tests that make the disk fail. */
  readonly io?: Partial<DiskIo>;
  /** For tests. */
  readonly segmentBytes?: number;
}

/** An open stat storage, with figures for metrics. */
export interface OpenStatStorage extends StatStorage {
  /** Samples stored since it was opened. */
  readonly samples: number;
  /** Size on disk. */
  readonly bytes: number;
  /** What was stored from one node, or from all. */
  held(node?: string): SequenceRanges;
  /** Averages the samples that aren't in `skip`. */
  buckets(query: ResolvedStatQuery, skip?: SequenceRanges): Promise<StatBuckets>;
  /** Deletes samples beyond the retention; done automatically every minute. */
  retain(): Promise<void>;
  close(): Promise<void>;
}

const hourMs = 3_600_000;

type StoredSample = readonly [sequence: number, at: number, values: Readonly<Record<string, number>>];

/** The recent samples of a node in memory. */
class Recent {
  ring: StatRing;
  latest: Sample | undefined;
  /** The last one that was stored. */
  stored: Sample | undefined;
  /** False if older samples on disk weren't read when the storage was opened. */
  complete = true;

  constructor(capacity: number) {
    this.ring = new StatRing(capacity);
  }

  add(sample: Sample, spool: string, sequence: number): void {
    this.ring.add(sample, spool, sequence);
    this.stored = sample;
    this.show(sample);
  }

  show(sample: Sample): void {
    if (this.latest === undefined || sample.at >= this.latest.at) this.latest = sample;
  }

  /** Whether all samples since that time are in memory. */
  covers(since: number): boolean {
    return (this.complete && !this.ring.overflowed) || this.ring.earliest <= since;
  }
}

class FileStatStorage implements OpenStatStorage {
  readonly #options: StatStorageOptions;
  readonly #journals: JournalSet<Sample>;
  readonly #recent: Map<string, Recent>;
  readonly #stored: { samples: number };

  constructor(
    options: StatStorageOptions,
    journals: JournalSet<Sample>,
    recent: Map<string, Recent>,
    stored: { samples: number },
  ) {
    this.#options = options;
    this.#journals = journals;
    this.#recent = recent;
    this.#stored = stored;
  }

  get samples(): number {
    return this.#stored.samples;
  }

  get bytes(): number {
    return this.#journals.bytes;
  }

  async append(
    node: string,
    spoolId: string,
    samples: readonly StatSample__Output[],
    firstNew?: number,
  ): Promise<number> {
    const now = this.#options.now();
    const records = samples.map((sample) => toRecord(sample, now));
    // If one of them fails, the batch is repeated, and the other one drops it.
    const [upto] = await Promise.all([
      this.#journals.append(node, spoolId, this.#measured(node, records), rangeOf(records)),
      this.#options.traffic?.append(node, spoolId, samples, firstNew),
    ]);
    const last = records.at(-1);
    if (last === undefined) return upto;
    this.#recent.get(node)?.show(last.item);
    return Math.max(upto, last.sequence);
  }

  /** Samples with new metrics. The others would shorten the time for which metrics are kept. */
  #measured(node: string, records: readonly JournalRecord<Sample>[]): readonly JournalRecord<Sample>[] {
    let before = this.#recent.get(node)?.stored;
    return records.filter(({ item }) => {
      if (isRepeated(item, before)) return false;
      before = item;
      return true;
    });
  }

  async query(query: StatQuery): Promise<readonly StatSeries[]> {
    return (await this.buckets(resolveStatQuery(query, this.#options.now()))).series();
  }

  held(node?: string): SequenceRanges {
    return this.#journals.held(node);
  }

  async buckets(query: ResolvedStatQuery, skip?: SequenceRanges): Promise<StatBuckets> {
    const { since, until } = query;
    const buckets = new StatBuckets(query);
    const wanted = query.metrics === undefined ? undefined : new Set(query.metrics);
    for (const node of query.node === undefined ? this.#journals.nodes : [query.node]) {
      const recent = this.#recent.get(node);
      const journal = this.#journals.get(node);
      const isSkipped = (spool: string, sequence: number): boolean => holds(skip, node, spool, sequence);
      if (recent?.covers(since)) {
        recent.ring.each(wanted, skip && isSkipped, (metric, at, value) =>
          buckets.add(node, metric, at, value),
        );
      } else if (journal !== undefined) {
        await eachSample(journal, since, until, ({ at, values }, spool, sequence) => {
          if (isSkipped(spool, sequence)) return;
          for (const [metric, value] of Object.entries(values)) {
            if (wanted?.has(metric) !== false) buckets.add(node, metric, at, value);
          }
        });
      }
    }
    return buckets;
  }

  latest(node?: string): readonly { node: string; at: number; values: Readonly<Record<string, number>> }[] {
    return (node === undefined ? [...this.#recent.keys()] : [node])
      .flatMap((name) => {
        const latest = this.#recent.get(name)?.latest;
        return latest === undefined ? [] : { node: name, at: latest.at, values: latest.values };
      })
      .sort((a, b) => (a.node < b.node ? -1 : 1));
  }

  retain(): Promise<void> {
    return this.#journals.retain();
  }

  close(): Promise<void> {
    return this.#journals.close();
  }
}

function toRecord(sample: StatSample__Output, now: number): JournalRecord<Sample> {
  const at = Number.isSafeInteger(sample.atMs) && sample.atMs > 0 ? sample.atMs : now;
  const values = Object.fromEntries(
    Object.entries(sample.values).filter(([, value]) => Number.isFinite(value)),
  );
  const stored: StoredSample = [sample.sequence, at, values];
  return { sequence: sample.sequence, at, text: JSON.stringify(stored), item: { at, values } };
}

/**
 * Reads the samples of a journal in a time range, in order of arrival. Other work gets its turn between
 * segments.
 */
async function eachSample(
  journal: Journal<Sample>,
  since: number,
  until: number,
  take: (sample: Sample, spool: string, sequence: number) => void,
): Promise<void> {
  for (const segment of [...journal.segments]) {
    if (segment.max < since || segment.min > until) continue;
    const data = await journal.read(segment);
    for (const block of blocksOf(data, false)) {
      if (block.header.max < since || block.header.min > until) continue;
      for (const [sequence, at, values] of recordsOf<StoredSample>(data, block))
        take({ at, values }, block.header.spool, sequence);
    }
  }
}

/** How many samples of each node stay in memory. It is halved, so that rings are rarely copied as nodes join. */
function ringCapacity(
  nodes: number,
  { recentSamples = 360, recentSamplesInAll = 500_000 }: StatStorageOptions,
): number {
  let capacity = recentSamples;
  while (capacity > 1 && capacity * nodes > recentSamplesInAll) capacity = Math.floor(capacity / 2);
  return capacity;
}

/** Opens the storage of samples and loads the last hour into memory. */
export async function openStatStorage(options: StatStorageOptions): Promise<OpenStatStorage> {
  const recent = new Map<string, Recent>();
  const stored = { samples: 0 };
  let nodesAtStart = 0;
  const recentOf = (node: string): Recent => {
    const capacity = ringCapacity(Math.max(recent.size, nodesAtStart), options);
    const known = recent.get(node) ?? new Recent(capacity);
    if (known.ring.capacity > capacity) known.ring = known.ring.resized(capacity);
    recent.set(node, known);
    return known;
  };
  const journals = await JournalSet.open<Sample>({
    ...options,
    onStored: (node, { header, records }) => {
      stored.samples += records.length;
      for (const { item, sequence } of records) recentOf(node).add(item, header.spool, sequence);
    },
  });
  nodesAtStart = journals.nodes.length;
  const since = options.now() - hourMs;
  // One after another, each file operation would wait behind the handshakes of returning agents.
  const loading = journals.entries.map(([node, journal]) => {
    const held = recentOf(node);
    held.complete = journal.segments.every((segment) => segment.records === 0 || segment.min >= since);
    return withDiskSlot(() =>
      eachSample(journal, since, Number.POSITIVE_INFINITY, (...sample) => held.add(...sample)),
    );
  });
  await Promise.all(loading);
  return new FileStatStorage(options, journals, recent, stored);
}
