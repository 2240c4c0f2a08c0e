import {
  compareLines,
  type LogLine,
  type LogPosition,
  logPosition,
  parseLogPosition,
} from '@shoal/common/log-threads';
import type { FoundLines, LogQuery } from '../storage.js';
import { BoundedHeap } from './bounded-heap.js';
import type { Period } from './line-filter.js';

type Order = Pick<LogQuery, 'since' | 'until' | 'before' | 'after' | 'oldest' | 'limit'>;

/** The earliest and the latest time of some lines. */
interface Times {
  readonly min: number;
  readonly max: number;
}

const defaultLimit = 200;
/** Size limit of a result as JSON, well below the 16 MiB of a gRPC message. */
const longestAnswerBytes = 8 * 1024 * 1024;

/** Collects the best lines of a search: the newest ones, or with `oldest` the oldest. */
export class Hits {
  readonly #sign: 1 | -1;
  readonly #limit: number;
  readonly #before: LogPosition | undefined;
  readonly #after: LogPosition | undefined;
  readonly #since: number;
  readonly #until: number;
  readonly #best: BoundedHeap<LogLine>;

  constructor({
    since = 0,
    until = Number.POSITIVE_INFINITY,
    before,
    after,
    oldest,
    limit = defaultLimit,
  }: Order) {
    this.#sign = oldest ? -1 : 1;
    this.#limit = limit;
    this.#before = before === undefined ? undefined : parseLogPosition(before);
    this.#after = after === undefined ? undefined : parseLogPosition(after);
    this.#since = Math.max(since, this.#after?.at ?? since);
    this.#until = Math.min(until, this.#before?.at ?? until);
    this.#best = new BoundedHeap<LogLine>({
      limit: limit + 1,
      size: longestAnswerBytes,
      compare: (a, b) => this.#compare(a, b),
      sizeOf: (line) => Buffer.byteLength(JSON.stringify(line)),
    });
  }

  /** Positive if `a` is better. */
  #compare(a: LogPosition, b: LogPosition): number {
    return this.#sign * compareLines(a, b);
  }

  /** Only better lines than this one are kept. */
  get #bar(): LogLine | undefined {
    return this.#best.length > this.#limit ? this.#best.least : this.#best.floor;
  }

  /** The times that better lines can have. */
  get period(): { readonly [End in keyof Period]-?: number } {
    const worst = this.#bar?.at;
    if (worst === undefined) return { since: this.#since, until: this.#until };
    return this.#sign === 1 ? { since: worst, until: this.#until } : { since: this.#since, until: worst };
  }

  /** Whether there can be a better line among these. */
  mayBeAmong({ min, max }: Times): boolean {
    const { since, until } = this.period;
    return max >= since && min <= until;
  }

  /** The time of the best line that can be among these. */
  #bestAmong({ min, max }: Times): number {
    return this.#sign === 1 ? Math.min(max, this.#until) : Math.max(min, this.#since);
  }

  /** Those that can have a better line, the most promising first. */
  promising<T>(all: readonly T[], timesOf: (one: T) => Times): T[] {
    const rank = (one: T): number => this.#sign * this.#bestAmong(timesOf(one));
    return all.filter((one) => this.mayBeAmong(timesOf(one))).sort((a, b) => rank(b) - rank(a));
  }

  /** Whether a line at this position would be kept. */
  wants(position: LogPosition): boolean {
    const worst = this.#bar;
    return (
      (this.#before === undefined || compareLines(position, this.#before) < 0) &&
      (this.#after === undefined || compareLines(position, this.#after) > 0) &&
      (worst === undefined || this.#compare(position, worst) > 0)
    );
  }

  add(line: LogLine): void {
    this.#best.add(line);
  }

  /** Adding these to other hits has the same effect as adding all that were added here. */
  get lines(): LogLine[] {
    const { floor } = this.#best;
    return floor === undefined ? this.#best.sorted() : [floor, ...this.#best.sorted()];
  }

  /** The position up to which a search is complete, if it didn't get to these lines. */
  edgeBefore(unsearched: Times): LogPosition {
    // No cursor is empty, and all begin with a digit or a letter.
    return { at: this.#bestAmong(unsearched), cursor: this.#sign === 1 ? '~' : '' };
  }

  /** `edges`: lines that are worse than one of these positions may be missing. */
  result(edges: readonly LogPosition[] = []): FoundLines {
    const [edge] = [...edges].sort((a, b) => this.#compare(b, a));
    const complete = this.#best
      .sorted()
      .filter((line) => edge === undefined || this.#compare(line, edge) >= 0);
    const kept = complete.slice(-this.#limit);
    const isFull =
      complete.length > this.#limit || (this.#best.overflowed && complete.length === this.#best.length);
    const last = isFull ? kept[0] : edge;
    const lines = this.#sign === 1 ? kept : kept.reverse();
    if (last === undefined) return { lines, truncated: false };
    if (isFull || kept.length > 0 || last.at !== (this.#sign === 1 ? this.#until : this.#since)) {
      return { lines, truncated: true, next: logPosition(last) };
    }
    // Another search wouldn't get further. Lines with gaps are better than none.
    return { lines: this.result().lines, truncated: true };
  }
}
