import { parse, stringify } from 'yaml';

type Mapping = Record<string, unknown>;

const isMapping = (value: unknown): value is Mapping =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * A YAML file after a reader has put a fragment under `path`. Mappings are merged, and other values are replaced.
 * A fragment that is a list adds its items.
 */
export function withFragment(file: string, path: readonly string[], fragment: string): string {
  return stringify(insert(parse(file, { merge: true }), path, parse(fragment, { merge: true })));
}

function insert(old: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined)
    return Array.isArray(old) && Array.isArray(value) ? [...old, ...value] : merge(old, value);
  const copy = Object.assign(Array.isArray(old) ? [] : {}, old) as Mapping;
  return Object.assign(copy, { [key]: insert(copy[key], rest, value) });
}

function merge(old: unknown, value: unknown): unknown {
  if (!isMapping(old) || !isMapping(value)) return value;
  return {
    ...old,
    ...Object.fromEntries(Object.entries(value).map(([key, one]) => [key, merge(old[key], one)])),
  };
}
