import { type Logger, ShoalError } from '@shoal/common';
import { updateJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';

export const leaseSerialsKey = 'license/lease-serials';

/** How many serials are reserved at a time. */
const blockSize = 100_000;

interface StoredSerials {
  /** Serials from here on are unused. */
  readonly reserved: number;
}

/**
 * Rising serials for leases, also across restarts: they are reserved in the store in blocks. Each block
 * starts at `now` in milliseconds or later, so that a store restored from a backup rarely repeats serials;
 * `Leases.lastSerial` handles the rest.
 */
export class Serials {
  readonly #store: Store;
  readonly #now: () => number;
  readonly #logger: Logger;
  #next = 0;
  #end = 0;
  #reserving = false;

  private constructor(parts: { store: Store; now: () => number; logger: Logger }) {
    this.#store = parts.store;
    this.#now = parts.now;
    this.#logger = parts.logger;
  }

  /** Reserves the first block. If the store can't be written, the first call of `next` tries again. */
  static async open(parts: { store: Store; now: () => number; logger: Logger }): Promise<Serials> {
    const serials = new Serials(parts);
    await serials.#extend();
    return serials;
  }

  /**
   * Returns the next serial.
   * @throws ShoalError `unavailable` if the store has been failing for so long that none is left
   */
  next(): number {
    if (this.#end - this.#next < blockSize / 2) void this.#extend();
    if (this.#next >= this.#end) {
      throw new ShoalError(
        'lease-not-granted',
        "No lease can be granted, because the controller's state can't be written",
        {
          hint: "See the controller's log.",
        },
      );
    }
    this.#next += 1;
    return this.#next - 1;
  }

  async #extend(): Promise<void> {
    if (this.#reserving) return;
    this.#reserving = true;
    try {
      const { start, end } = await reserve(this.#store, this.#now());
      this.#next = Math.max(this.#next, start);
      this.#end = end;
    } catch (error) {
      this.#logger.error({ err: error }, 'lease serials not reserved');
    } finally {
      this.#reserving = false;
    }
  }
}

async function reserve(store: Store, now: number): Promise<{ start: number; end: number }> {
  let start = Math.ceil(now);
  await updateJson<StoredSerials>(store, leaseSerialsKey, (present) => {
    start = Math.ceil(Math.max(present?.reserved ?? 0, now));
    return { reserved: start + blockSize };
  });
  return { start, end: start + blockSize };
}
