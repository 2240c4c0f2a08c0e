/** The value of a key in a `Map` or `WeakMap`. A missing one is created and stored. */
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

/** Like `Map.groupBy`, which Node.js 20 lacks. Keys and items keep their order. */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, [T, ...T[]]> {
  const groups = new Map<K, T[]>();
  for (const item of items) getOrAdd(groups, keyOf(item), () => []).push(item);
  return groups as Map<K, [T, ...T[]]>;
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
