/**
 * The value of a key in a `Map` or `WeakMap`. A missing one is created and stored. Some of the console's browsers lack
 * `getOrInsertComputed`.
 */
export function getOrAdd<K, V>(
  map: { get(key: K): V | undefined; set(key: K, value: V): unknown },
  key: NoInfer<K>,
  create: () => NoInfer<V>,
): V {
  let value = map.get(key);
  if (value === undefined) {
    value = create();
    map.set(key, value);
  }
  return value;
}

/** `Map.groupBy`, with a type that says that no group is empty. Keys and items keep their order. */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, [T, ...T[]]> {
  return Map.groupBy(items, (item) => keyOf(item)) as Map<K, [T, ...T[]]>;
}

/** The first item for each key, in their order. */
export function firstOfEach<T>(items: Iterable<T>, keyOf: (item: T) => unknown = (item) => item): T[] {
  return [...groupBy(items, keyOf).values()].map(([first]) => first);
}

/** The items in groups of `size`. The last may be smaller. */
export function chunks<T>(items: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, at) =>
    items.slice(at * size, (at + 1) * size),
  );
}
