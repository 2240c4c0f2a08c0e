import type { Logger } from '@shoal/common';
import type { Journal } from '../journal.js';
import { longestSegmentMs, type Retention } from '../journal-set.js';
import type { LogItem } from '../log-line.js';
import { rewritePacks } from '../packs/rewrite-packs.js';
import { isSmall } from '../search/scan.js';
import { inWorker } from '../search/workers.js';
import { type Segment, sourcesOnDisk } from '../segment.js';
import { planDeletions, planMerges } from './fair-shares.js';

/** This much more of the limit is freed, because each plan looks at all segments. */
const headroom = 0.01;
/** Above this multiple of the limit, a segment that isn't packed yet is deleted with all its sources. */
const hardLimit = 1.5;
/** A run leaves the rest to the next one after this time, ms. The controller's start and stop wait for it. */
const runMs = 3000;
const mergedBytes = 1024 * 1024;

/** Keeps logs within their size, which all sources share fairly. */
export class FairRetention {
  readonly #retention: Retention;
  readonly #logger: Logger;
  /** Journals that may have packs to merge. */
  readonly #thinned = new Set<Journal<LogItem>>();
  #scans = 0;
  #merging: Promise<unknown> | undefined;

  constructor({ retention, logger }: { readonly retention: Retention; readonly logger: Logger }) {
    this.#retention = retention;
    this.#logger = logger;
  }

  /** No packs are merged while `scan` runs. It would miss their lines, or find them twice. */
  async withoutMerges<T>(scan: () => Promise<T>): Promise<T> {
    this.#scans += 1;
    try {
      await this.#merging;
      return await scan();
    } finally {
      this.#scans -= 1;
    }
  }

  /** Only one call may run at a time. Returns false if the time didn't suffice. */
  async trim(journals: readonly Journal<LogItem>[]): Promise<boolean> {
    const deadline = performance.now() + runMs;
    for (const step of this.#steps(journals)) {
      await step;
      if (performance.now() > deadline) return false;
    }
    return true;
  }

  *#steps(journals: readonly Journal<LogItem>[]): Generator<Promise<unknown>> {
    yield* this.#deletions(journals);
    const most = {
      bytes: Math.min(mergedBytes, this.#retention.bytes / 64),
      ms: longestSegmentMs(this.#retention),
    };
    for (const journal of this.#thinned) {
      for (const packs of planMerges(journal.segments, most)) {
        if (this.#scans > 0) return;
        this.#merging = this.#rewrite(journal, packs, []).catch((err: unknown) =>
          this.#logger.warn({ err }, 'old logs not merged'),
        );
        yield this.#merging;
      }
      this.#thinned.delete(journal);
    }
  }

  *#deletions(journals: readonly Journal<LogItem>[]): Generator<Promise<void>> {
    const limit = this.#retention.bytes;
    const total = journals.reduce((sum, { bytes }) => sum + bytes, 0);
    if (total <= limit) return;
    const owners = new Map(
      journals.flatMap((journal) => journal.deletable.map((segment) => [segment, journal] as const)),
    );
    const kept = journals.flatMap(({ segments }) => segments.filter((segment) => !owners.has(segment)));
    for (const [segment, sources] of planDeletions([...owners.keys()], kept, total - limit * (1 - headroom)))
      yield this.#delete(
        owners.get(segment) as Journal<LogItem>,
        segment,
        sources,
        total > limit * hardLimit,
      );
  }

  async #delete(
    journal: Journal<LogItem>,
    segment: Readonly<Segment>,
    sources: readonly string[],
    isUrgent: boolean,
  ): Promise<void> {
    const { segments } = journal;
    // The end of a journal must not move back, or exports would start again.
    const marksEnd = segments.length > 1 && segments.at(-1) === segment;
    if (!marksEnd && Object.keys(sourcesOnDisk(segment)).every((key) => sources.includes(key)))
      return journal.delete(segment);
    if (segment.packedBytes === undefined) return isUrgent && !marksEnd ? journal.delete(segment) : undefined;
    try {
      await this.#rewrite(journal, [segment], sources);
      this.#thinned.add(journal);
    } catch (err) {
      this.#logger.warn({ err }, 'a file of old logs could not be rewritten, so all its lines were deleted');
      await journal.delete(segment);
    }
  }

  async #rewrite(
    journal: Journal<LogItem>,
    packs: readonly Readonly<Segment>[],
    without: readonly string[],
  ): Promise<void> {
    const places = packs.map((pack) => journal.placeOf(pack));
    const input = { places, without };
    await journal.replace(
      packs,
      await (places.every(isSmall) ? rewritePacks(input) : inWorker('rewrite', input)),
    );
  }
}
