/** How many keys are tracked. The one that was counted longest ago is dropped first. */
const maxKeys = 10_000;

/** Limits how often something happens for a key, in a sliding window. */
export class RateLimiter {
  readonly #most: number;
  readonly #windowMs: number;
  readonly #times = new Map<string, number[]>();

  /** Allows `most` times within `windowMs`. */
  constructor(most: number, windowMs: number) {
    this.#most = most;
    this.#windowMs = windowMs;
  }

  /** Milliseconds until the key is allowed again; 0: now. */
  waitMs(key: string, now: number): number {
    const recent = this.#recent(key, now);
    const first = recent.at(-this.#most);
    return first === undefined ? 0 : first + this.#windowMs - now;
  }

  /** Call this each time it happens. */
  count(key: string, now: number): void {
    const recent = this.#recent(key, now);
    this.#times.delete(key);
    this.#times.set(key, [...recent, now].slice(-this.#most));
    const [oldest] = this.#times.keys();
    if (this.#times.size > maxKeys && oldest !== undefined) this.#times.delete(oldest);
  }

  /** Undoes one `count` that was called with the time `at`. */
  uncount(key: string, at: number): void {
    const times = this.#times.get(key) ?? [];
    if (times.includes(at)) times.splice(times.indexOf(at), 1);
  }

  forget(key: string): void {
    this.#times.delete(key);
  }

  #recent(key: string, now: number): readonly number[] {
    return (this.#times.get(key) ?? []).filter((at) => at > now - this.#windowMs);
  }
}
