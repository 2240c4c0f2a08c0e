import { copyString } from '@shoal/common';
import { cleanName } from './clean-name.js';

/** Stands for all names without a place. */
export const otherNames = 'other';

/** Names without a place that are remembered, to find those that became frequent. */
const mostWaiting = 200;
/** After so many requests, earlier ones count half. */
const fadeAfter = 20_000;

interface Placed {
  /** The name as it is shown. */
  readonly name: string;
  count: number;
}

/**
 * Gives the names that occur most a limited number of places. A name gets the place of the rarest one when it
 * is clearly more frequent, so that names don't alternate. Memory is limited, however many names there are:
 * names without a place are counted by Misra and Gries' algorithm, which keeps those that are more frequent
 * than 1 in 200.
 */
export class FrequentNames {
  readonly #places: number;
  readonly #shown: (name: string) => string;
  readonly #placed = new Map<string, Placed>();
  readonly #waiting = new Map<string, number>();
  /** No name with a place has a lower count. */
  #lowest = 0;
  #untilFade = fadeAfter;

  /** `shown`: how to show a name that gets a place, called once for each. */
  constructor(places: number, shown: (name: string) => string = (name) => name) {
    this.#places = places;
    this.#shown = shown;
  }

  /**
   * Counts a name from a log, without control characters and cut to `longestName`. Returns how it is shown if
   * it has a place, otherwise `other`.
   */
  count(given: string): string {
    this.#untilFade -= 1;
    if (this.#untilFade <= 0) this.#fade();
    let placed = this.#placed.get(given);
    const name = placed === undefined ? cleanName(given) : given;
    if (name !== given) placed = this.#placed.get(name);
    if (placed !== undefined) {
      placed.count += 1;
      return placed.name;
    }
    if (this.#placed.size < this.#places) return this.#place(copyString(name), 1);
    const count = this.#wait(name);
    if (!isClearlyMore(count, this.#lowest)) return otherNames;
    const [rarest, { count: fewest }] = this.#rarest();
    this.#lowest = fewest;
    if (!isClearlyMore(count, fewest)) return otherNames;
    this.#placed.delete(rarest);
    this.#waiting.delete(name);
    this.#waiting.set(rarest, fewest);
    return this.#place(copyString(name), count);
  }

  #place(name: string, count: number): string {
    const shown = this.#shown(name);
    this.#placed.set(name, { name: shown, count });
    this.#lowest = Math.min(this.#lowest, count);
    return shown;
  }

  /** Returns how often the name occurred at least; 0 if it isn't remembered. */
  #wait(name: string): number {
    const count = (this.#waiting.get(name) ?? 0) + 1;
    if (count > 1 || this.#waiting.size < mostWaiting) {
      this.#waiting.set(count > 1 ? name : copyString(name), count);
      return count;
    }
    this.#reduceWaiting((other) => other - 1);
    return 0;
  }

  #reduceWaiting(reduced: (count: number) => number): void {
    for (const [name, count] of this.#waiting) {
      const rest = reduced(count);
      if (rest > 0) this.#waiting.set(name, rest);
      else this.#waiting.delete(name);
    }
  }

  #rarest(): readonly [string, Placed] {
    return [...this.#placed].reduce((rarest, other) => (other[1].count < rarest[1].count ? other : rarest));
  }

  #fade(): void {
    this.#untilFade = fadeAfter;
    this.#lowest = 0;
    for (const placed of this.#placed.values()) placed.count = Math.floor(placed.count / 2);
    this.#reduceWaiting((count) => Math.floor(count / 2));
  }
}

function isClearlyMore(count: number, other: number): boolean {
  return count > other * 1.25 + 5;
}
