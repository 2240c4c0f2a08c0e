/** Most nodes remembered. */
const MAX_KEPT = 1024;

/** Names of nodes, each remembered for a while. */
export class RecentNames {
  readonly #keptMs: number;
  readonly #now: () => number;
  /** When, by node; the oldest first. */
  readonly #addedAt = new Map<string, number>();

  /** @param now the host's clock, ms. */
  constructor(keptMs: number, now: () => number) {
    this.#keptMs = keptMs;
    this.#now = now;
  }

  add(name: string): void {
    this.#addedAt.delete(name);
    this.#addedAt.set(name, this.#now());
    for (const [oldest, at] of this.#addedAt) {
      if (this.#addedAt.size <= MAX_KEPT && this.#now() - at <= this.#keptMs) break;
      this.#addedAt.delete(oldest);
    }
  }

  forget(name: string): void {
    this.#addedAt.delete(name);
  }

  has(name: string): boolean {
    const at = this.#addedAt.get(name);
    return at !== undefined && this.#now() - at <= this.#keptMs;
  }
}
