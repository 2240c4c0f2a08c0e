const chunkItems = 2000;

/** Divides a long list of small items, so that each piece fits into a message between controllers. */
export function* chunksOf<T>(items: readonly T[]): Generator<T[]> {
  for (let start = 0; start < items.length; start += chunkItems) yield items.slice(start, start + chunkItems);
}
