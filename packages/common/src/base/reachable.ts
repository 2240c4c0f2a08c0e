/** `starts`, and all that `next` leads to from them in any number of steps. Each appears once, the nearest first. */
export function reachable<T>(starts: Iterable<T>, next: (item: T) => Iterable<T>): T[] {
  const found = new Set(starts);
  // The loop also visits entries that are added to the set.
  for (const item of found) for (const other of next(item)) found.add(other);
  return [...found];
}
