import {
  canonicalJson,
  type DocumentPath,
  formatPath,
  isMapping,
  type Spec,
  type SpecChange,
} from '@shoal/common';
import { diffArrays } from 'diff';

/** Lists with more added and removed entries are one change: the time to compare them grows quadratically. */
const maxEditLength = 200;

/**
 * The changes between two specs. Mappings are compared by key, lists of mappings by entry, and other lists as a
 * whole. An added or removed service is one change. The order is that of `before`, followed by new keys in the
 * order of `after`. Indexes are those in `after`, except for removed entries.
 */
export function diffSpecs(before: Spec | undefined, after: Spec): SpecChange[] {
  return diffValues(before ?? {}, after, []);
}

function diffValues(before: unknown, after: unknown, path: DocumentPath): SpecChange[] {
  // Revisions share the objects of their unchanged services.
  if (before === after) return [];
  // Compare these mappings by key even if one side is missing, so that each service is a separate change.
  const walkAlways = path.length === 0 || (path.length === 1 && path[0] === 'services');
  const from = before === undefined && walkAlways ? {} : before;
  const to = after === undefined && walkAlways ? {} : after;
  if (isMapping(from) && isMapping(to)) {
    const keys = new Set([...Object.keys(from), ...Object.keys(to)]);
    const own = (of: typeof from, key: string) => (Object.hasOwn(of, key) ? of[key] : undefined);
    return [...keys].flatMap((key) => diffValues(own(from, key), own(to, key), [...path, key]));
  }
  const where = formatPath(path);
  if (before === undefined) return [{ kind: 'added', path: where, after }];
  if (after === undefined) return [{ kind: 'removed', path: where, before }];
  if (canonicalJson(before) === canonicalJson(after)) return [];
  const byEntry =
    isListOfMappings(before) && isListOfMappings(after) ? diffLists(before, after, path) : undefined;
  return byEntry ?? [{ kind: 'changed', path: where, before, after }];
}

function isListOfMappings(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.every(isMapping);
}

/** Entries that are replaced by equally many count as edited. Undefined if the lists differ too much. */
function diffLists(
  before: readonly unknown[],
  after: readonly unknown[],
  path: DocumentPath,
): SpecChange[] | undefined {
  const textsOf = (list: readonly unknown[]) => list.map((entry) => canonicalJson(entry));
  const runs = diffArrays(textsOf(before), textsOf(after), { maxEditLength });
  let [from, to] = [0, 0];
  return runs?.flatMap(({ added, removed, count }, index) => {
    const [oldStart, newStart] = [from, to];
    if (!added) from += count;
    if (!removed) to += count;
    const other = runs[removed ? index + 1 : index - 1];
    const isEdited = other?.count === count && (removed ? other.added : other.removed);
    if (removed && !isEdited)
      return before
        .slice(oldStart, from)
        .flatMap((old, i) => diffValues(old, undefined, [...path, oldStart + i]));
    if (!added) return [];
    const olds = isEdited ? before.slice(from - count, from) : [];
    return after.slice(newStart, to).flatMap((now, i) => diffValues(olds[i], now, [...path, newStart + i]));
  });
}
