import { inParallel, type ListedNode } from '@shoal/common';
import { neighborKey } from './setup.js';

/** In milliseconds. The first wait lets the other node admit this one's private address. */
const [firstWaitMs, longestWaitMs] = [4000, 600_000];
const atOnce = 16;

/** Finds the nodes that answer at their private addresses. One that has answered stays a neighbor while it is down. */
export class Neighbors {
  /** See `neighborKey`. */
  verified: Set<string> = new Set();
  readonly #answers: (name: string, privateHost: string) => Promise<boolean>;
  #due = new Map<string, { readonly at: number; readonly waitMs: number }>();

  /** `answers`: whether that very node does. */
  constructor(answers: (name: string, privateHost: string) => Promise<boolean>) {
    this.#answers = answers;
  }

  /** When `look` has something to do next, by its clock. */
  get dueAt(): number {
    return Math.min(...[...this.#due.values()].map(({ at }) => at));
  }

  /** Asks those that are due. Resolves with whether there is a new neighbor. `now`: milliseconds. */
  async look(candidates: readonly (readonly [string, ListedNode])[], now: number): Promise<boolean> {
    const all = new Map(candidates.map(([name, node]) => [neighborKey(name, node), { name, ...node }]));
    this.verified = new Set([...this.verified].filter((key) => all.has(key)));
    const open = [...all].filter(([key]) => !this.verified.has(key));
    const first = { at: now + firstWaitMs, waitMs: firstWaitMs };
    this.#due = new Map(open.map(([key]) => [key, this.#due.get(key) ?? first]));
    const before = this.verified.size;
    await inParallel(open, atOnce, async ([key, { name, privateHost = '' }]) => {
      const { at, waitMs } = this.#due.get(key) ?? first;
      if (at > now) return;
      this.#due.set(key, { at: now + waitMs, waitMs: Math.min(2 * waitMs, longestWaitMs) });
      if (!(await this.#answers(name, privateHost))) return;
      this.verified.add(key);
      this.#due.delete(key);
    });
    return this.verified.size > before;
  }
}
