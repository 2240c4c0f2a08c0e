/* Unlike with p-limit, a waiter can give up or go first, and a free lock is taken without a pause. */

/** Has at most `capacity` holders. The others wait in order of arrival, and can give up. */
export class Lock {
  readonly #capacity: number;
  readonly #waiting: (() => void)[] = [];
  #holders = 0;

  constructor(capacity = 1) {
    this.#capacity = capacity;
  }

  get isHeld(): boolean {
    return this.#holders > 0;
  }

  /** False: `signal` ended the wait. A free lock is always taken, and at once. `isFirst`: goes before all who wait. */
  async acquire(signal?: AbortSignal, isFirst = false): Promise<boolean> {
    if (this.#holders < this.#capacity) {
      this.#holders += 1;
      return true;
    }
    if (signal?.aborted) return false;
    return new Promise((resolve) => {
      const grant = (): void => {
        signal?.removeEventListener('abort', giveUp);
        resolve(true);
      };
      const giveUp = (): void => {
        this.#waiting.splice(this.#waiting.indexOf(grant), 1);
        resolve(false);
      };
      signal?.addEventListener('abort', giveUp, { once: true });
      this.#waiting[isFirst ? 'unshift' : 'push'](grant);
    });
  }

  release(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#holders -= 1;
    else next();
  }
}
