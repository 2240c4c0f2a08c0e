import type { TrafficView } from '@shoal/common';
import { failingNow, isFailing } from './failing.js';

/** The number of colors for lines. More lines in one chart can't be told apart. */
export const lineLimit = 6;

/** The name of the group with everything that isn't listed by name. */
export const otherGroup = 'other';

/** The number of a line's color, by the name of its group. */
export type LineColors = ReadonlyMap<string, number>;

/**
 * Chooses the groups that get a line: failing ones, then those with the most requests. Lines of `before` keep
 * their color, and stay until a group is missing or another one fails: otherwise they would jump with each
 * update.
 */
export function lineColors(
  view: Pick<TrafficView, 'groups' | 'stepMs' | 'until'>,
  before: LineColors,
): LineColors {
  const named = view.groups.filter(({ name }) => name !== otherGroup);
  const failing = named.filter((group) => isFailing(group.total) || failingNow(group, view) !== undefined);
  const wanted = [...new Set([...failing, ...named])].slice(0, lineLimit).map(({ name }) => name);
  const names = new Set(named.map(({ name }) => name));
  const isComplete =
    before.size === wanted.length &&
    [...before.keys()].every((name) => names.has(name)) &&
    wanted.slice(0, failing.length).every((name) => before.has(name));
  if (isComplete) return before;
  const kept = new Map([...before].filter(([name]) => wanted.includes(name)));
  const free = Array.from({ length: lineLimit }, (_, color) => color).filter(
    (color) => ![...kept.values()].includes(color),
  );
  return new Map(wanted.map((name) => [name, kept.get(name) ?? free.shift() ?? 0]));
}
