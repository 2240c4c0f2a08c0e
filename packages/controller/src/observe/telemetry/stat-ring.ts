/** One sample: values by metric. */
export interface Sample {
  readonly at: number;
  readonly values: Readonly<Record<string, number>>;
}

/** A row begins with the sample's time and sequence number. */
const firstValue = 2;
const fewestRows = 4;

/**
 * The newest samples of a node as rows of one table, so that a value takes eight bytes instead of an object. Samples
 * stay in order of arrival. The table grows as they arrive.
 */
export class StatRing {
  readonly #capacity: number;
  /** The column of each metric. */
  readonly #columns = new Map<string, number>();
  readonly #spools: string[] = [];
  #table = new Float64Array(0);
  #rows = 0;
  #width = firstValue;
  #count = 0;
  /** A larger ring had older samples. */
  #hasDropped = false;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  get capacity(): number {
    return this.#capacity;
  }

  /** A ring with the newest samples of this one. */
  resized(capacity: number): StatRing {
    const ring = new StatRing(capacity);
    for (const row of this.#filled().slice(-capacity)) {
      const values = [...this.#columns].map(([metric, column]) => [metric, this.#cell(row, column)]);
      const sample = { at: this.#cell(row, 0), values: Object.fromEntries(values) };
      ring.add(sample, this.#spools[row] ?? '', this.#cell(row, 1));
    }
    ring.#hasDropped = this.overflowed || capacity < this.#count;
    return ring;
  }

  /** Whether older samples were dropped. */
  get overflowed(): boolean {
    return this.#hasDropped || this.#count > this.#capacity;
  }

  add({ at, values }: Sample, spool: string, sequence: number): void {
    const row = this.#count % this.#capacity;
    this.#count += 1;
    for (const metric of Object.keys(values)) {
      if (!this.#columns.has(metric)) this.#columns.set(metric, firstValue + this.#columns.size);
    }
    this.#makeRoom(row);
    const start = row * this.#width;
    this.#table[start] = at;
    this.#table[start + 1] = sequence;
    // Each batch brings its own copy of the same text.
    this.#spools[row] = spool === this.#spools[0] ? this.#spools[0] : spool;
    for (const [metric, column] of this.#columns) this.#table[start + column] = values[metric] ?? Number.NaN;
  }

  #makeRoom(row: number): void {
    const width = firstValue + this.#columns.size;
    const rows =
      row < this.#rows ? this.#rows : Math.min(this.#capacity, Math.max(fewestRows, 2 * this.#rows));
    if (rows === this.#rows && width === this.#width) return;
    const table = new Float64Array(rows * width).fill(Number.NaN);
    for (let old = 0; old < this.#rows; old += 1) {
      table.set(this.#table.subarray(old * this.#width, (old + 1) * this.#width), old * width);
    }
    [this.#table, this.#rows, this.#width] = [table, rows, width];
  }

  #cell(row: number, column: number): number {
    return this.#table[row * this.#width + column] ?? Number.NaN;
  }

  /** The rows that have samples, oldest first. */
  #filled(): number[] {
    const length = Math.min(this.#count, this.#capacity);
    return Array.from({ length }, (_, index) => (this.#count - length + index) % this.#capacity);
  }

  /** Time of the earliest sample; Infinity if there is none. */
  get earliest(): number {
    return Math.min(...this.#filled().map((row) => this.#cell(row, 0)));
  }

  /** Calls `take` for all values of these metrics (undefined: all), oldest sample first. */
  each(
    metrics: ReadonlySet<string> | undefined,
    isSkipped: ((spool: string, sequence: number) => boolean) | undefined,
    take: (metric: string, at: number, value: number) => void,
  ): void {
    const rows = this.#filled().filter((row) => !isSkipped?.(this.#spools[row] ?? '', this.#cell(row, 1)));
    for (const [metric, column] of this.#columns) {
      if (metrics !== undefined && !metrics.has(metric)) continue;
      for (const row of rows) {
        const value = this.#cell(row, column);
        if (!Number.isNaN(value)) take(metric, this.#cell(row, 0), value);
      }
    }
  }
}
