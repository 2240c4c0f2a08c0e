import { copyString } from '@shoal/common';
import { cleanName } from './clean-name.js';
import { keptSeconds } from './service-traffic.js';

/** How often a full list is searched for unused numbers, seconds. */
const searchSeconds = 10;

/** Gives a limited number of names a number from 1 on. One that wasn't used for five minutes can go to another name. */
export class NumberedNames {
  readonly #most: number;
  readonly #shown: (name: string) => string;
  readonly #known = new Map<string, { readonly number: number; usedAt: number }>();
  readonly #names: string[] = [''];
  readonly #free: number[] = [];
  #searchedAt = 0;

  /** `shown`: how to show a name. Default: unchanged. */
  constructor(most: number, shown: (name: string) => string = (name) => name) {
    this.#most = most;
    this.#shown = shown;
  }

  /** 0 if it has no number and gets none. `at`: seconds since the epoch. */
  number(name: string, at: number, mayAdd: boolean): number {
    const known = this.#known.get(name);
    if (known !== undefined) {
      known.usedAt = Math.max(known.usedAt, at);
      return known.number;
    }
    const number = mayAdd ? this.#freeNumber(at) : undefined;
    if (number === undefined) return 0;
    const own = copyString(name);
    this.#known.set(own, { number, usedAt: at });
    this.#names[number] = this.#shown(cleanName(own));
    return number;
  }

  #freeNumber(at: number): number | undefined {
    if (this.#names.length <= this.#most) return this.#names.length;
    if (Math.abs(at - this.#searchedAt) >= searchSeconds) {
      this.#searchedAt = at;
      for (const [name, { number, usedAt }] of this.#known) {
        if (Math.abs(at - usedAt) <= keptSeconds) continue;
        this.#known.delete(name);
        this.#free.push(number);
      }
    }
    return this.#free.pop();
  }

  /** Undefined if it has no number. */
  find(name: string): number | undefined {
    return this.#known.get(name)?.number;
  }

  name(number: number): string {
    return this.#names[number] ?? '';
  }
}
