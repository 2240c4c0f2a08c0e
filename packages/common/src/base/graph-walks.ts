/** `starts`, and all that `next` leads to from them in any number of steps. Each appears once, the nearest first. */
export function reachable<T>(starts: Iterable<T>, next: (item: T) => Iterable<T>): T[] {
  const found = new Set(starts);
  // The loop also visits entries that are added to the set.
  for (const item of found) for (const other of next(item)) found.add(other);
  return [...found];
}

/**
 * The same items, each after those that it depends on, and otherwise in the order of `starts`. In a cycle, the item at
 * which the walk entered comes last.
 */
export function dependenciesFirst<T>(starts: Iterable<T>, dependenciesOf: (item: T) => Iterable<T>): T[] {
  const begun = new Set<T>();
  const ordered: T[] = [];
  const visit = (item: T): void => {
    if (begun.has(item)) return;
    begun.add(item);
    for (const other of dependenciesOf(item)) visit(other);
    ordered.push(item);
  };
  for (const item of starts) visit(item);
  return ordered;
}
