import { EventEmitter, once } from 'node:events';

/** Holds the handlers of a server that stays open while they are replaced, and the requests that they serve. */
export class HandlerSlot<T> {
  readonly #open = new Set<() => void>();
  readonly #events = new EventEmitter();
  #current: T | undefined;
  #wasAttached = false;

  /** Undefined while this controller doesn't lead. */
  get current(): T | undefined {
    return this.#current;
  }

  get wasAttached(): boolean {
    return this.#wasAttached;
  }

  attach(handlers: T): void {
    this.#current = handlers;
    this.#wasAttached = true;
  }

  /** Registers a request that `cut` can end. Returns the function to call when it has ended. */
  track(cut: () => void): () => void {
    this.#open.add(cut);
    return () => {
      this.#open.delete(cut);
      if (this.#open.size === 0) this.#events.emit('idle');
    };
  }

  /** Passes no more requests to the handlers. Those that are still open after `graceMs` are cut off. */
  async detach(graceMs: number): Promise<void> {
    this.#current = undefined;
    if (this.#open.size === 0) return;
    const timer = setTimeout(() => this.#events.emit('idle'), graceMs);
    await once(this.#events, 'idle');
    clearTimeout(timer);
    for (const cut of this.#open) cut();
    this.#open.clear();
  }
}
