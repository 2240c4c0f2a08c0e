import { isDeepStrictEqual } from 'node:util';
import { formatPath } from '../../base/config/describe-mistake.js';
import { isMapping } from '../../base/config/is-mapping.js';
import { canonicalJson } from '../../wire/identity/canonical-json.js';
import type { Spec } from './spec.js';

/** A value before and after a change; undefined: not set. */
export type Transition<T> = readonly [before: T | undefined, after: T | undefined];

/**
 * Where our change undoes their earlier one: it brings back a value that they replaced, or drops what they
 * added. A third value isn't reported: that is an ordinary edit.
 */
export function revertedPaths(theirs: Transition<Spec>, ours: Transition<Spec>): string[] {
  return reverted(theirs, ours, []);
}

/** Both specs without the services that are equal in them, which make no difference to `revertedPaths`. */
export function changedParts(before: Spec, after: Spec): readonly [before: Spec, after: Spec] {
  const own = (spec: Spec, other: Spec): Spec => ({
    ...spec,
    services: Object.fromEntries(
      Object.entries(spec.services).filter(([name, one]) => !isDeepStrictEqual(one, other.services[name])),
    ),
  });
  return [own(before, after), own(after, before)];
}

function reverted(theirs: Transition<unknown>, ours: Transition<unknown>, path: readonly string[]): string[] {
  const [before, after] = theirs;
  const [current, next] = ours;
  if (textOf(before) === textOf(after) || textOf(current) === textOf(next)) return [];
  if (isMapping(current) && isMapping(next)) {
    // A file that has their new service was written after their change.
    if (before === undefined && path.length === 2 && path[0] === 'services') return [];
    return Object.keys({ ...current, ...next }).flatMap((key) =>
      reverted(below(theirs, key), below(ours, key), [...path, key]),
    );
  }
  const isBack = textOf(next) === textOf(before);
  const movesItemsBack =
    share(gained(before, after), gained(next, current)) ||
    share(gained(after, before), gained(current, next));
  return isBack || movesItemsBack ? [formatPath(path)] : [];
}

function textOf(value: unknown): string {
  return value === undefined ? '' : canonicalJson(value);
}

function below([before, after]: Transition<unknown>, key: string): Transition<unknown> {
  const at = (value: unknown) => (isMapping(value) && Object.hasOwn(value, key) ? value[key] : undefined);
  return [at(before), at(after)];
}

/** The items of a list, or the lines of a text with several, such as an embedded configuration file. */
function itemsOf(value: unknown): string[] {
  if (Array.isArray(value)) return value.map(textOf);
  const lines = typeof value === 'string' ? value.split('\n').filter((line) => line.trim() !== '') : [];
  return lines.length > 1 ? lines : [];
}

function gained(from: unknown, to: unknown): ReadonlySet<string> {
  const had = new Set(itemsOf(from));
  return new Set(itemsOf(to).filter((item) => !had.has(item)));
}

function share(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  return [...a].some((item) => b.has(item));
}
