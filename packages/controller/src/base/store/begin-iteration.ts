/** An iteration whose first item was already requested. `whole` contains all items, including the first. */
export interface BegunIteration<T> {
  readonly first: Promise<IteratorResult<T>>;
  readonly whole: AsyncIterable<T>;
}

/** Requests the first item immediately: an async generator doesn't start before that. */
export function beginIteration<T>(items: AsyncIterable<T>): BegunIteration<T> {
  const iterator = items[Symbol.asyncIterator]();
  const first = iterator.next();
  let unread: Promise<IteratorResult<T>> | undefined = first;
  const whole: AsyncIterable<T> = {
    [Symbol.asyncIterator]: () => ({
      next: () => {
        const next = unread ?? iterator.next();
        unread = undefined;
        return next;
      },
      return: async () => (await iterator.return?.()) ?? { done: true, value: undefined },
    }),
  };
  return { first, whole };
}
