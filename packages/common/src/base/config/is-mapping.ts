/** Whether a value from YAML or JSON has keys. */
export function isMapping(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** A replacer for `JSON.stringify` that gives equal values the same text, whatever the order of their keys. */
export function sortKeys(_key: string, value: unknown): unknown {
  return isMapping(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;
}
