import type { ReadCounts } from './counts.js';
import type { LatencyText } from './latency-sum.js';

/** Numbers in a row: step, requests, errors, refused, and where the latencies are: text, start, end. */
const width = 7;

/** Counts in one array: a long range has a hundred thousand rows, and as many objects take longer. */
export class CountTable {
  #numbers = new Float64Array(width * 1024);
  #size = 0;
  readonly #texts: (string | Uint8Array)[] = [];

  /** Returns the number of the new row. */
  add(step: number, { requests, errors, refused, latencies }: ReadCounts): number {
    if (this.#size * width === this.#numbers.length) {
      const larger = new Float64Array(2 * this.#numbers.length);
      larger.set(this.#numbers);
      this.#numbers = larger;
    }
    const numbers = this.#numbers;
    const at = this.#size * width;
    numbers[at] = step;
    numbers[at + 1] = requests;
    numbers[at + 2] = errors;
    numbers[at + 3] = refused;
    if (typeof latencies === 'string') {
      this.#texts.push(latencies);
    } else {
      // Many rows are from the same part of a file.
      if (this.#texts.at(-1) !== latencies.data) this.#texts.push(latencies.data);
      numbers[at + 5] = latencies.start;
      numbers[at + 6] = latencies.end;
    }
    numbers[at + 4] = this.#texts.length - 1;
    this.#size += 1;
    return this.#size - 1;
  }

  #number(row: number, column: number): number {
    return this.#numbers[row * width + column] ?? 0;
  }

  step(row: number): number {
    return this.#number(row, 0);
  }

  /** Adds a row to a sum, but not its latencies. */
  countIn(sum: { requests: number; errors: number; refused: number }, row: number): void {
    sum.requests += this.#number(row, 1);
    sum.errors += this.#number(row, 2);
    sum.refused += this.#number(row, 3);
  }

  latencies(row: number): LatencyText {
    const data = this.#texts[this.#number(row, 4)] ?? '';
    return typeof data === 'string' ? data : { data, start: this.#number(row, 5), end: this.#number(row, 6) };
  }
}
