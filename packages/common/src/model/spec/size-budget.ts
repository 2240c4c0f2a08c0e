import { ShoalError } from '../../base/errors/shoal-error.js';

/** Limits what a new spec expands to with its aliases and `extends`. Stored specs have no limit, so they always open. */
export class SizeBudget {
  readonly #limit: number;
  readonly #file: string;
  #used = 0;

  /** `limit`: as `expandedSize` counts. */
  constructor(limit: number, file: string) {
    this.#limit = limit;
    this.#file = file;
  }

  /** Counts a value, and returns it. @throws ShoalError `spec-too-large` */
  spend<T>(value: T): T {
    this.#used += expandedSize(value);
    if (this.#used <= this.#limit) return value;
    throw new ShoalError(
      'spec-too-large',
      `${this.#file}: a spec can have at most ${this.#limit} bytes with its aliases and "extends" filled in`,
      { hint: 'Each use of a shared value counts. Share fewer values, or put large files into the release.' },
    );
  }
}

const sizes = new WeakMap<object, number>();

/** A lower bound for the length of a value as YAML without aliases. Shared parts are measured once, and must not change. */
export function expandedSize(value: unknown): number {
  if (typeof value !== 'object' || value === null) return typeof value === 'string' ? value.length + 1 : 1;
  let size = sizes.get(value);
  if (size === undefined) {
    size = 1;
    for (const [key, member] of Object.entries(value))
      size += (Array.isArray(value) ? 0 : key.length) + expandedSize(member);
    sizes.set(value, size);
  }
  return size;
}
