import type { LeaseState } from './lease.js';

const letters: Readonly<Record<LeaseState, string>> = {
  active: 'a',
  warning: 'w',
  expired: 'e',
  degraded: 'd',
  restored: 'r',
};

const states: ReadonlyMap<string, LeaseState> = new Map(
  Object.entries(letters).map(([state, letter]) => [letter, state as LeaseState]),
);

/**
 * Above this number of hours, the tag is rounded to days, so that it changes once a day instead of once an
 * hour.
 */
const byHours = 48;

/**
 * Formats the gossip tag `lease`: a letter for the state and the remaining hours, such as `a168` (active, 7
 * days). More than two days are rounded to whole days, to limit gossip traffic. `leftMs` can be negative.
 */
export function leaseTag(state: LeaseState, leftMs: number): string {
  const hours = Math.max(0, Math.round(leftMs / 3600_000));
  return `${letters[state]}${hours > byHours ? Math.round(hours / 24) * 24 : hours}`;
}

/** Parses the gossip tag `lease`; undefined if it is missing or unknown. */
export function parseLeaseTag(
  tag: string | undefined,
): { readonly state: LeaseState; readonly hoursLeft: number } | undefined {
  const [, letter = '', hours = ''] = /^([a-z])(\d{1,5})$/.exec(tag ?? '') ?? [];
  const state = states.get(letter);
  return state === undefined ? undefined : { state, hoursLeft: Number(hours) };
}
