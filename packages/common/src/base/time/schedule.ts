/*
 * Expressions are read here, because croner, cron-parser and cron-schedule each refuse or misread some that cron takes
 * and that stored revisions may hold: a step beyond the field's range, Sunday as both 0 and 7, or `5/10`.
 */

/** The minutes that a cron expression names. Each list is sorted. */
export interface Schedule {
  readonly minutes: readonly number[];
  readonly hours: readonly number[];
  readonly days: readonly number[];
  readonly months: readonly number[];
  /** 0: Sunday. */
  readonly weekdays: readonly number[];
  /** Both `days` and `weekdays` are restricted. As in cron, either is enough. */
  readonly isEitherDay: boolean;
}

/** In the order of `Schedule.weekdays`. */
export const weekdayNames: readonly string[] = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];

const monthNames = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const fields = [
  { what: 'minute', least: 0, most: 59, names: [] },
  { what: 'hour', least: 0, most: 23, names: [] },
  { what: 'day', least: 1, most: 31, names: [] },
  { what: 'month', least: 1, most: 12, names: monthNames },
  { what: 'weekday', least: 0, most: 7, names: weekdayNames },
];
const shorthands = new Map([
  ['@hourly', '0 * * * *'],
  ['@daily', '0 0 * * *'],
  ['@weekly', '0 0 * * 0'],
  ['@monthly', '0 0 1 * *'],
  ['@yearly', '0 0 1 1 *'],
]);

/** The spelling in manifests. It is part of their hashes, so a change would disturb the nodes of stored revisions. */
export function canonicalSchedule(text: string): string {
  return text
    .replace('@midnight', '@daily')
    .replace('@annually', '@yearly')
    .replace(/\b(mon|tue|wed|thu|fri|sat|[1-6])-(sun|0)\b(?=\S*\s*$)/gi, '$1-7');
}

/** Reads a cron expression, such as `30 3 * * mon-fri`. Returns the mistake as a text if it has one. */
export function parseSchedule(text: string): Schedule | string {
  const canonical = canonicalSchedule(text).trim();
  const words = (shorthands.get(canonical) ?? canonical).toLowerCase().split(/\s+/);
  if (words.length !== fields.length)
    return `expected minute, hour, day, month and weekday as in cron, such as "30 3 * * *", found ${JSON.stringify(text)}`;
  const lists: number[][] = [];
  for (const [index, field] of fields.entries()) {
    const word = words[index] ?? '';
    const ranges = word.split(',').map((part) => parseRange(part, field));
    if (ranges.some(({ length }) => length === 0))
      return `expected a ${field.what} from ${field.least} to ${field.most}, an ascending range or *, found ${JSON.stringify(word)}`;
    const values = ranges.flat().map((value) => (field.what === 'weekday' ? value % 7 : value));
    lists.push([...new Set(values)].sort((a, b) => a - b));
  }
  const [minutes = [], hours = [], days = [], months = [], weekdays = []] = lists;
  const isEitherDay = !words[2]?.startsWith('*') && !words[4]?.startsWith('*');
  // 2000 is a leap year.
  const exists = months.some((month) => new Date(Date.UTC(2000, month, 0)).getUTCDate() >= (days[0] ?? 1));
  return exists || isEitherDay
    ? { minutes, hours, days, months, weekdays, isEitherDay }
    : `none of these months has a day ${days[0]}`;
}

/** Empty if it is invalid. */
function parseRange(text: string, { least, most, names }: (typeof fields)[number]): number[] {
  const [, all, first = '', last, step] = /^(?:(\*)|(\w+)(?:-(\w+))?)(?:\/([1-9]\d?))?$/.exec(text) ?? [];
  const number = (word: string) =>
    /^\d+$/.test(word) ? Number(word) : names.includes(word) ? names.indexOf(word) + least : Number.NaN;
  const from = all ? least : number(first);
  const to = last === undefined ? (all || step ? most : from) : number(last);
  if (!(least <= from && from <= to && to <= most)) return [];
  const by = Number(step ?? 1);
  return Array.from({ length: Math.floor((to - from) / by) + 1 }, (_, index) => from + index * by);
}

/** Whether this is a name of the IANA time zone database, such as `Europe/Berlin`. */
export function isTimeZone(name: string): boolean {
  try {
    const { timeZone } = new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions();
    // Hosts look for a file with this name.
    return (
      /^[A-Z][\w+/-]*$/.test(name) && (timeZone === name || timeZone.toLowerCase() !== name.toLowerCase())
    );
  } catch {
    return false;
  }
}
