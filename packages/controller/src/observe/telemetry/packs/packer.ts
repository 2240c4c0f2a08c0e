import type { Logger } from '@shoal/common';
import type { Journal } from '../journal.js';
import type { JournalSet } from '../journal-set.js';
import type { LogItem } from '../log-line.js';
import type { Segment } from '../segment.js';
import type { SegmentPlace } from './pieces.js';

/** How long a segment is left alone after its packing failed, ms. */
const retryMs = 60_000;

/** Packs the closed segments of all nodes in the background. */
export class Packer {
  readonly #journals: JournalSet<LogItem>;
  readonly #pack: (place: SegmentPlace) => Promise<Segment>;
  readonly #logger: Logger;
  readonly #now: () => number;
  readonly #atOnce: number;
  readonly #failedAt = new WeakMap<Segment, number>();
  #running: Promise<void> | undefined;
  #isDue = false;
  #stopped = false;

  /** `pack`: see `packSegment`. `atOnce`: how many segments are packed at the same time. */
  constructor(
    journals: JournalSet<LogItem>,
    pack: (place: SegmentPlace) => Promise<Segment>,
    { logger, now, atOnce }: { readonly logger: Logger; readonly now: () => number; readonly atOnce: number },
  ) {
    this.#journals = journals;
    this.#pack = pack;
    this.#logger = logger;
    this.#now = now;
    this.#atOnce = atOnce;
  }

  /** Resolves when all closed segments are packed. Failures are logged, and tried again by a later call. */
  run(): Promise<void> {
    this.#isDue = true;
    this.#running ??= this.#work();
    return this.#running;
  }

  async #work(): Promise<void> {
    do {
      this.#isDue = false;
      await this.#packAll();
    } while (this.#isDue);
    this.#running = undefined;
  }

  async #packAll(): Promise<void> {
    const failures: unknown[] = [];
    const due = this.#due();
    const lane = async (): Promise<void> => {
      for (const [journal, segment] of due) {
        try {
          await journal.pack(segment, () => this.#pack(journal.placeOf(segment)));
        } catch (thrown) {
          this.#failedAt.set(segment, this.#now());
          failures.push(thrown);
        }
      }
    };
    await Promise.all(Array.from({ length: this.#atOnce }, lane));
    if (failures.length > 0)
      this.#logger.warn({ err: failures[0], files: failures.length }, 'logs not compressed');
  }

  *#due(): Generator<readonly [Journal<LogItem>, Readonly<Segment>]> {
    for (const journal of this.#journals.all) {
      for (const segment of journal.deletable) {
        if (this.#stopped) return;
        if (segment.packedBytes === undefined && !this.#hasJustFailed(segment)) yield [journal, segment];
      }
    }
  }

  #hasJustFailed(segment: Segment): boolean {
    return Math.abs(this.#now() - (this.#failedAt.get(segment) ?? Number.NEGATIVE_INFINITY)) < retryMs;
  }

  /** Finishes the current segments. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#running;
  }
}
