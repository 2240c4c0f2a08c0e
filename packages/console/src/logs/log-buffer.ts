import type { LogLine } from '@shoal/common';

/** How much older than the newest line a line can be that another node still had to send, ms. */
const lateMs = 60_000;

/**
 * The last lines, up to a limit and without duplicates. After a reconnect, the stream repeats lines; their
 * cursors identify them.
 */
export class LogBuffer {
  readonly #limit: number;
  readonly #cursors = new Set<string>();
  #lines: LogLine[] = [];
  #dropped = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get lines(): readonly LogLine[] {
    return this.#lines;
  }

  /** How many lines were removed to stay within the limit. */
  get dropped(): number {
    return this.#dropped;
  }

  /** The time at which a new connection continues. Lines from before the first one would appear out of order. */
  get resumeAt(): number | undefined {
    const [first, last] = [this.#lines[0], this.#lines.at(-1)];
    if (first === undefined || last === undefined) return undefined;
    return Math.min(last.at, Math.max(first.at + 1, last.at - lateMs));
  }

  /** Adds a line. Returns false for a duplicate. */
  add(line: LogLine): boolean {
    const cursor = `${line.node} ${line.cursor}`;
    if (this.#cursors.has(cursor)) return false;
    this.#cursors.add(cursor);
    this.#lines.push(line);
    if (this.#lines.length > this.#limit * 1.2) this.#shrink();
    return true;
  }

  #shrink(): void {
    const surplus = this.#lines.length - this.#limit;
    this.#dropped += surplus;
    this.#lines = this.#lines.slice(surplus);
    this.#cursors.clear();
    for (const line of this.#lines) this.#cursors.add(`${line.node} ${line.cursor}`);
  }
}
