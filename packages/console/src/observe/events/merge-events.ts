import type { EventView } from '@shoal/common';

/** All events without duplicates, newest first. */
export function mergeEvents(known: readonly EventView[], more: readonly EventView[]): readonly EventView[] {
  const byId = new Map([...known, ...more].map((event) => [event.id, event]));
  return [...byId.values()].sort((a, b) => b.at - a.at || (a.id < b.id ? 1 : -1));
}
