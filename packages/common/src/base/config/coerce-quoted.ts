import { isMapping } from './is-mapping.js';

/** Only one spelling of each number: `010` could be octal, and long ones lose digits. */
const literals: Readonly<Record<string, RegExp>> = {
  integer: /^(0|-?[1-9]\d{0,14})$/,
  number: /^-?(0|[1-9]\d{0,14})(\.\d+)?$/,
  boolean: /^(true|false)$/,
};

/**
 * Reads `"8080"` and `"true"` as a number and a boolean where the schema allows no text. Templates and converters
 * often quote every value. Returns the same object if it has nothing to convert.
 */
export function coerceQuoted<T>(schema: unknown, value: T): T {
  if (!isMapping(schema)) return value;
  const { type, items, properties, additionalProperties } = schema;
  if (typeof value === 'string') {
    const types = [type].flat();
    const isLiteral = !types.includes('string') && types.some((one) => literals[String(one)]?.test(value));
    return isLiteral ? JSON.parse(value) : value;
  }
  if (typeof value !== 'object' || value === null) return value;
  const schemaOf = (key: string): unknown => {
    if (Array.isArray(value)) return items;
    return isMapping(properties) && Object.hasOwn(properties, key) ? properties[key] : additionalProperties;
  };
  const changed = Object.entries(value).flatMap(([key, member]) => {
    const coerced: unknown = coerceQuoted(schemaOf(key), member);
    return Object.is(coerced, member) ? [] : [[key, coerced]];
  });
  if (changed.length === 0) return value;
  const members = Object.fromEntries(changed);
  return Array.isArray(value) ? Object.assign([...value], members) : { ...value, ...members };
}
