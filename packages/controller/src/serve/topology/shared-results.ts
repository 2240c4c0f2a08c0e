/** Quicker results are always computed anew, ms. */
const cheapMs = 50;
/** A result is used for this many times its cost, but at most for `longestMs`. */
const factor = 10;
const longestMs = 5000;

/** Shares expensive results between callers, so that more open consoles don't cost more. */
export class SharedResults<Result> {
  readonly #now: () => number;
  readonly #known = new Map<
    string,
    { readonly at: number; readonly forMs: number; readonly result: Result }
  >();

  /** `now`: ms. */
  constructor(now: () => number) {
    this.#now = now;
  }

  async get(key: string, compute: () => Promise<Result>): Promise<Result> {
    const began = this.#now();
    for (const [old, { at, forMs }] of this.#known)
      if (Math.abs(began - at) >= forMs) this.#known.delete(old);
    const known = this.#known.get(key);
    if (known !== undefined) return known.result;
    const result = await compute();
    const at = this.#now();
    if (at - began >= cheapMs)
      this.#known.set(key, { at, forMs: Math.min((at - began) * factor, longestMs), result });
    return result;
  }
}
