import { jsonObject } from '../../base/text/json-object.js';
import { presentFields } from './fields.js';
import { maxFields, type ParsedLine } from './parsed-line.js';

/** The members that usually have a line's time. */
export const timeNames: readonly string[] = ['time', 'timestamp', '@timestamp', 'ts', 'msec'];

/**
 * A JSON object per line. The first 32 scalar members become fields, those of nested objects as `a.b`. pino's
 * numeric level becomes a word.
 */
export function parseJsonLine(line: string): ParsedLine {
  const members = jsonObject(line);
  if (members === undefined) return { fields: {} };
  const timeName = timeNames.find((name) => timeOf(members[name]) !== undefined);
  const fields: Record<string, string> = {};
  collect(members, '', fields, 0, maxFields);
  if (timeName !== undefined) delete fields[timeName];
  const level = levelWord(members['level']);
  if (level !== undefined) fields['level'] = level;
  const at = timeName === undefined ? undefined : timeOf(members[timeName]);
  return { ...(at === undefined ? {} : { at }), fields: presentFields(fields) };
}

/** When a line was written; milliseconds since the epoch. `values`: begins with those of `timeNames`. */
export function timeOfMembers(values: readonly unknown[]): number | undefined {
  for (let index = 0; index < timeNames.length; index += 1) {
    const at = timeOf(values[index]);
    if (at !== undefined) return at;
  }
  return undefined;
}

/** The time of a line whose first member is `time`, as in the built-in access logs. */
export function leadingTime(line: string): number | undefined {
  return timeOf(/^\{"time":"([^"\\]*)"/.exec(line)?.[1]);
}

/** `room`: how many more fields there can be. Returns the room that is left. */
function collect(
  members: Readonly<Record<string, unknown>>,
  prefix: string,
  fields: Record<string, string>,
  depth: number,
  room: number,
): number {
  let left = room;
  for (const name in members) {
    if (left === 0) break;
    const value = members[name];
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
      if (depth < 3)
        left = collect(value as Record<string, unknown>, `${prefix}${name}.`, fields, depth + 1, left);
    } else if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') {
      fields[prefix + name] = String(value);
      left -= 1;
    }
  }
  return left;
}

/** The latest time in ISO 8601. Many lines in a row have the same one, because it is in whole seconds. */
let latest: { readonly text: string; readonly at?: number } = { text: '' };

/**
 * ISO 8601 text, or seconds or milliseconds since the epoch. nginx's $msec is seconds with a fraction, as
 * text or number.
 */
function timeOf(value: unknown): number | undefined {
  if (value === latest.text) return latest.at;
  if (typeof value === 'string' && /^\d{4}-\d{2}-\d{2}T/.test(value)) {
    const at = Date.parse(value);
    if (Number.isNaN(at)) return undefined;
    latest = { text: value, at };
    return at;
  }
  const number = typeof value === 'string' && /^\d+(\.\d+)?$/.test(value) ? Number(value) : value;
  if (typeof number !== 'number' || number < 1e8) return undefined;
  return Math.round(number < 1e11 ? number * 1000 : number);
}

const pinoLevels: Record<number, string> = {
  10: 'trace',
  20: 'debug',
  30: 'info',
  40: 'warn',
  50: 'error',
  60: 'fatal',
};

function levelWord(level: unknown): string | undefined {
  return typeof level === 'number' ? pinoLevels[level] : undefined;
}
