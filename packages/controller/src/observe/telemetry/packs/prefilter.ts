/**
 * Each wanted line has a match of one of these expressions. They have the flag `g`, can't backtrack much, and run on many
 * lines at once. A match must not contain another match of the same expression.
 */
export type RequiredMatch = readonly RegExp[];

/** The next match of an expression. */
interface Ahead {
  readonly expression: RegExp;
  /** Where it ends. Infinity: there is none. */
  end: number;
}

/**
 * Finds the lines of a text that can have all traces, without looking at each line: the search for one trace skips the
 * lines before its next match, and the search for the next trace continues from there.
 */
export class Prefilter {
  readonly #text: string;
  readonly #traces: readonly (readonly Ahead[])[];
  /** Lines that end before this position lack a trace. */
  #skipTo = 0;

  constructor(text: string, traces: readonly RequiredMatch[]) {
    this.#text = text;
    this.#traces = traces.map((trace) => trace.map((expression) => ({ expression, end: 0 })));
  }

  /** False if this line certainly lacks a trace. Lines must be asked for in order. */
  passes(start: number, end: number): boolean {
    if (end < this.#skipTo) return false;
    for (const trace of this.#traces) {
      this.#skipTo = this.#nextEnd(trace, start);
      if (end < this.#skipTo) return false;
    }
    return true;
  }

  #nextEnd(trace: readonly Ahead[], start: number): number {
    let first = Number.POSITIVE_INFINITY;
    for (const ahead of trace) {
      if (ahead.end <= start) {
        const { expression } = ahead;
        expression.lastIndex = start;
        ahead.end = expression.test(this.#text) ? expression.lastIndex : Number.POSITIVE_INFINITY;
      }
      first = Math.min(first, ahead.end);
    }
    return first;
  }
}
