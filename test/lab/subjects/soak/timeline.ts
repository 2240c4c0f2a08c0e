import { slowWriter } from './clients.js';
import { type History, timeOfDay } from './history.js';

/** Something that happened. `at`: ms since the epoch. */
export interface Entry {
  readonly at: number;
  readonly text: string;
}

/** A line of a timeline. */
export const formatEntry = ({ at, text }: Entry): string => `${timeOfDay(at)} ${text}`;

/** Leaves out each entry that repeats the one before it, except for figures. */
function changes(entries: readonly Entry[]): Entry[] {
  const words = (entry?: Entry) => entry?.text.replace(/ \d+/g, '');
  return entries.filter((entry, at) => words(entry) !== words(entries[at - 1]));
}

/** Equal errors become one entry, while they are less than 5 s apart. */
function failures({ requests }: History): Entry[] {
  const series: { error: string; from: number; to: number; count: number }[] = [];
  for (const { error, sent, ended } of requests) {
    if (error === undefined) continue;
    const open = series.findLast((one) => one.error === error && sent - one.to < 5000);
    if (open === undefined) series.push({ error, from: sent, to: ended, count: 1 });
    else Object.assign(open, { to: ended, count: open.count + 1 });
  }
  return series.map(({ error, from, to, count }) => ({
    at: from,
    text: `clients: ${count} failed until ${timeOfDay(to)}: ${error}`,
  }));
}

/** What was done in a round, what clients got, and what the status reported. */
export function timeline(history: History, entries: readonly Entry[]): string {
  const statuses = history.statuses.map(({ at, problems }) => ({
    at,
    text: `status: ${problems.join('; ') || 'clean'}`,
  }));
  const primaries = history.requests.flatMap(({ ended: at, primary, client }) =>
    primary && client !== slowWriter ? { at, text: `clients: the primary is ${primary}` } : [],
  );
  return [...entries, ...failures(history), ...changes(statuses), ...changes(primaries)]
    .sort((one, other) => one.at - other.at)
    .map(formatEntry)
    .join('\n');
}
