import { ShoalError } from '@shoal/common';

/** How many streams can be open at the same time. */
export interface StreamLimits {
  readonly total: number;
  readonly perUser: number;
}

export const defaultStreamLimits: StreamLimits = { total: 500, perUser: 50 };

/** Counts open streams, and can end them all. */
export class StreamLimiter {
  readonly #limits: StreamLimits;
  readonly #streams = new Map<AbortController, string>();
  #closed = false;

  constructor(limits: StreamLimits) {
    this.#limits = limits;
  }

  get count(): number {
    return this.#streams.size;
  }

  /**
   * Registers a stream. Returns the function to call when it ends.
   * @throws ShoalError `resource_exhausted` if there are too many
   */
  enter(user: string, abort: AbortController): () => void {
    if (this.#closed) throw new ShoalError('controller-stopping', 'The controller is stopping');
    const own = [...this.#streams.values()].filter((name) => name === user).length;
    if (own >= this.#limits.perUser || this.#streams.size >= this.#limits.total) {
      throw new ShoalError('streams-too-many', 'Too many open streams', {
        hint: 'Close other windows, or end other streams.',
      });
    }
    this.#streams.set(abort, user);
    return () => {
      this.#streams.delete(abort);
    };
  }

  /** Ends all streams and refuses new ones. */
  close(): void {
    this.#closed = true;
    const reason = new ShoalError('controller-stopping', 'The controller is stopping', {
      hint: 'Reconnect later.',
    });
    for (const abort of [...this.#streams.keys()]) abort.abort(reason);
  }
}
