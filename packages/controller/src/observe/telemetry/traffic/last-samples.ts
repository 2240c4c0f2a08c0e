/** A node that is silent for longer has stopped, so nothing is missing from it, ms. */
const silentMs = 15_000;

/** When each node has sent its last sample, to know up to which time requests are complete. */
export class LastSamples {
  readonly #samples = new Map<string, number>();

  /** `at`: time of the sample, ms since the epoch. */
  add(node: string, at: number): void {
    this.#samples.set(node, Math.max(at, this.#samples.get(node) ?? 0));
  }

  /** The time up to which the node's requests are known. */
  knownUntil(node: string, now: number): number {
    return Math.min(now, Math.max(this.#samples.get(node) ?? now, now - silentMs));
  }

  /**
   * The same for several nodes: their median, so that single nodes that have stopped don't matter. Without nodes:
   * now.
   */
  knownUntilOf(nodes: Iterable<string>, now: number): number {
    const known = [...nodes].map((node) => this.knownUntil(node, now)).sort((a, b) => a - b);
    return known[Math.floor(known.length / 2)] ?? now;
  }
}
