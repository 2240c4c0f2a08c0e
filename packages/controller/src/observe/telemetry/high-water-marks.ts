import type { BlockHeader } from './block.js';
import type { SequenceRange } from './sequence-ranges.js';

/** How many spools of a node are tracked. An agent uses a new id each time that it starts. */
const spoolsOfNode = 32;
/** How many runs of a spool are tracked. Each time that this controller becomes the leader adds one. */
const mostRuns = 256;

/**
 * What was stored from a spool: records up to `upto`. `at`: when that last changed, ms since the epoch.
 */
export interface HighWaterMark {
  readonly upto: number;
  readonly at: number;
  /** Oldest first. Default: everything from 1 on. */
  readonly runs?: readonly SequenceRange[];
}

/** The highest stored sequence number of each spool, so that repeated batches are stored once. */
export class HighWaterMarks {
  /** Least recently raised first. */
  readonly #spools = new Map<string, HighWaterMark>();
  /** The latest run that each spool sent. It can end with records that weren't worth storing. */
  readonly #sent = new Map<string, SequenceRange>();
  readonly #most: number;

  /** `most`: how many spools are tracked. */
  constructor(spools: Readonly<Record<string, HighWaterMark>> = {}, most: number = spoolsOfNode) {
    this.#most = most;
    const byAge = Object.entries(spools).sort(([, a], [, b]) => a.at - b.at);
    for (const [spool, held] of byAge) this.#spools.set(spool, held);
  }

  /** The highest stored sequence number; 0: none. */
  upto(spool: string): number {
    return this.#spools.get(spool)?.upto ?? 0;
  }

  #runs(spool: string): readonly SequenceRange[] {
    const held = this.#spools.get(spool);
    return held === undefined ? [] : (held.runs ?? [[1, held.upto]]);
  }

  /** What was stored from each spool. */
  get runs(): (readonly [spool: string, runs: readonly SequenceRange[]])[] {
    return [...this.#spools.keys()].map((spool) => [spool, this.#runs(spool)]);
  }

  /** The same without the spools that have sent nothing since this time, ms since the epoch. */
  runsSince(time: number): HighWaterMarks['runs'] {
    return this.runs.filter(([spool]) => (this.#spools.get(spool)?.at ?? 0) >= time);
  }

  #lastRun(spool: string): SequenceRange {
    return this.#sent.get(spool) ?? this.#runs(spool).at(-1) ?? [1, 0];
  }

  /** The start of the run that a batch continues or begins. */
  startOf(spool: string, [first]: SequenceRange): number {
    const [from, upto] = this.#lastRun(spool);
    return first <= upto + 1 ? from : first;
  }

  /** Notes a batch of which nothing remains to be stored. */
  note(spool: string, sent: SequenceRange): void {
    if (this.#spools.has(spool))
      this.#sent.set(spool, [this.startOf(spool, sent), Math.max(sent[1], this.#lastRun(spool)[1])]);
  }

  /**
   * Increases the sequence number of a spool, and never lowers it. If there are too many spools, the least
   * recently used one is dropped.
   */
  raise({
    spool,
    from = 1,
    upto,
    received: at,
  }: Pick<BlockHeader, 'spool' | 'from' | 'upto' | 'received'>): void {
    if (upto <= this.upto(spool)) return;
    const runs = extended(this.#runs(spool), [from, upto]);
    this.#spools.delete(spool);
    this.#spools.set(spool, runs.at(-1)?.[0] === 1 ? { upto, at } : { upto, at, runs });
    this.#sent.delete(spool);
    if (this.#spools.size <= this.#most) return;
    const [oldest] = this.#spools.keys();
    if (oldest === undefined) return;
    this.#spools.delete(oldest);
    this.#sent.delete(oldest);
  }

  toJSON(): Readonly<Record<string, HighWaterMark>> {
    return Object.fromEntries(this.#spools);
  }
}

function extended(runs: readonly SequenceRange[], run: SequenceRange): readonly SequenceRange[] {
  const last = runs.at(-1);
  if (last === undefined || run[0] > last[1] + 1) return [...runs, run].slice(-mostRuns);
  return [...runs.slice(0, -1), [last[0], run[1]]];
}
