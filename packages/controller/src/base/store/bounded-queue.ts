import { ShoalError } from '@shoal/common';

/**
 * A queue between a producer that must not wait and a consumer that may be slow. To limit memory, a consumer
 * that is more than `limit` items behind gets `resource_exhausted`.
 */
export class BoundedQueue<T> implements AsyncIterableIterator<T> {
  readonly #limit: number | (() => number);
  readonly #onEnd: () => void;
  #items: T[] = [];
  /** Index of the first item that wasn't read. */
  #next = 0;
  #state: 'open' | 'ended' | 'failed' = 'open';
  #failure: ShoalError | undefined;
  #waiting: { resolve: (result: IteratorResult<T>) => void; reject: (error: Error) => void } | undefined;

  /** `onEnd` is called once when the queue ends for any reason. */
  constructor(limit: number | (() => number), onEnd: () => void = () => {}) {
    this.#limit = limit;
    this.#onEnd = onEnd;
  }

  /** Ignored once the queue has ended. */
  push(item: T): void {
    this.pushAll([item]);
  }

  /** Like `push`. The consumer had no chance to read these items yet, so they may exceed the limit. */
  pushAll(items: readonly T[]): void {
    if (this.#state !== 'open' || items.length === 0) return;
    const limit = typeof this.#limit === 'number' ? this.#limit : this.#limit();
    if (this.#items.length - this.#next >= limit) {
      this.fail(
        new ShoalError('reader-too-slow', `The reader is more than ${limit} changes behind`, {
          hint: 'Read the current state and start a new watch.',
        }),
      );
      return;
    }
    for (const item of items) this.#items.push(item);
    this.#waiting?.resolve({ done: false, value: this.#take() });
    this.#waiting = undefined;
  }

  /** There must be an item. `shift` would copy a long array each time. */
  #take(): T {
    const item = this.#items[this.#next] as T;
    this.#next += 1;
    if (this.#next * 2 >= this.#items.length) this.#keep(this.#items.slice(this.#next));
    return item;
  }

  #keep(items: T[]): void {
    this.#items = items;
    this.#next = 0;
  }

  /** Ends the iteration after the queued items. */
  end(): void {
    if (this.#state !== 'open') return;
    this.#state = 'ended';
    this.#waiting?.resolve({ done: true, value: undefined });
    this.#waiting = undefined;
    this.#onEnd();
  }

  /** Drops the queued items and makes the iteration throw. */
  fail(error: ShoalError): void {
    if (this.#state !== 'open') return;
    this.#state = 'failed';
    this.#failure = error;
    this.#keep([]);
    if (this.#waiting !== undefined) {
      this.#waiting.reject(error);
      this.#waiting = undefined;
      this.#failure = undefined;
    }
    this.#onEnd();
  }

  next(): Promise<IteratorResult<T>> {
    if (this.#next < this.#items.length) return Promise.resolve({ done: false, value: this.#take() });
    if (this.#failure !== undefined) {
      const failure = this.#failure;
      this.#failure = undefined;
      return Promise.reject(failure);
    }
    if (this.#state !== 'open') return Promise.resolve({ done: true, value: undefined });
    return new Promise((resolve, reject) => {
      this.#waiting = { resolve, reject };
    });
  }

  return(): Promise<IteratorResult<T>> {
    this.#keep([]);
    this.end();
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
