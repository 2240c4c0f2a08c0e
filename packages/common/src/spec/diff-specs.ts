import type { SpecChange } from '../api/views.js';
import { formatPath } from '../config/describe-mistake.js';
import { isMapping } from '../config/is-mapping.js';
import { canonicalJson } from '../identity/canonical-json.js';
import type { Spec } from './spec.js';

/**
 * The changes between two specs. Mappings are compared by key, lists as a whole. An added or removed service
 * is one change. The order is that of `before`, followed by new keys in the order of `after`.
 */
export function diffSpecs(before: Spec | undefined, after: Spec): SpecChange[] {
  return diffValues(before ?? {}, after, []);
}

function diffValues(before: unknown, after: unknown, path: readonly string[]): SpecChange[] {
  // Compare these mappings by key even if one side is missing, so that each service is a separate change.
  const walkAlways = path.length === 0 || (path.length === 1 && path[0] === 'services');
  const from = before === undefined && walkAlways ? {} : before;
  const to = after === undefined && walkAlways ? {} : after;
  if (isMapping(from) && isMapping(to)) {
    const keys = new Set([...Object.keys(from), ...Object.keys(to)]);
    return [...keys].flatMap((key) => diffValues(from[key], to[key], [...path, key]));
  }
  const where = formatPath(path);
  if (before === undefined) return after === undefined ? [] : [{ kind: 'added', path: where, after }];
  if (after === undefined) return [{ kind: 'removed', path: where, before }];
  return canonicalJson(before) === canonicalJson(after)
    ? []
    : [{ kind: 'changed', path: where, before, after }];
}
