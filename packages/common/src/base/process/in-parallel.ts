import pLimit from 'p-limit';

/**
 * Works on up to `atOnce` items at a time, and returns the results in the items' order. It rejects with the
 * first error, while the work on the remaining items continues.
 */
export function inParallel<Item, Result>(
  items: Iterable<Item>,
  atOnce: number,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  return pLimit(atOnce).map([...items], (item) => work(item));
}
