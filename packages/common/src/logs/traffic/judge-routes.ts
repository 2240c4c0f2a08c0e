import { type CodedText, coded } from '../../base/errors/coded-text.js';
import type { IntendedAnswers } from '../../wire/proto/index.js';
import { acceptable, isBelowAny } from './accept.js';
import { isIntended } from './intended.js';
import { riseOf } from './statistics.js';
import { type RouteAnswers, sumOfRoutes, type TrafficWindow } from './window.js';

/** A route's requests before and after a change. */
export interface Pair {
  readonly before: RouteAnswers;
  readonly after: RouteAnswers;
}

/** Fewer bad answers on a route may be one client's. */
export const leastBad: number = 5;
/** The share of a route's requests that must have turned bad. */
export const leastRise: number = 0.2;
/** See `riseOf`. High, because many routes are looked at again and again. */
export const leastCertainty: number = 20;
/** With fewer requests, other routes don't show how many clients there are. */
const leastWitnesses = 20;

/** A route that fails although the service's share of errors is within its limit; undefined: none. */
export function failedRoute(before: TrafficWindow | undefined, after: TrafficWindow): string | undefined {
  const pair = pairsOf(before, after).find((one) => hasRisen(one, 'failed'));
  if (pair === undefined) return undefined;
  return `${share(pair.after, 'failed')} requests failed for ${pair.after.name} after the change, ${share(pair.before, 'failed')} before`;
}

/** The window with each consumer's requests for a route in place of the routes, so that a small consumer counts. */
export function byConsumer(window: TrafficWindow): TrafficWindow {
  return { ...window, routes: window.consumers ?? [] };
}

/** Like `failedRoute`, for the results of `byConsumer`. Errors on top of its served requests are from its own new requests. */
export function failedConsumer(before: TrafficWindow | undefined, after: TrafficWindow): string | undefined {
  const scale = after.ms / Math.max(1, before?.ms ?? 0);
  const lacking = pairsOf(before, after).filter((pair) => lacksServed(pair, scale));
  return before && failedRoute({ ...before, routes: lacking.map((pair) => pair.before) }, after);
}

/**
 * Routes whose answers have moved from 2xx to 3xx or 4xx, and how to accept that; undefined: none. Refusals that only
 * come on top of the served requests don't count.
 */
export function changedAnswers(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  {
    accepted,
    intended,
  }: { readonly accepted: readonly string[]; readonly intended: readonly IntendedAnswers[] },
): CodedText | undefined {
  const pairs = pairsOf(before, after).filter(
    (pair) => !isBelowAny(accepted, pathOf(pair)) && !isIntended(intended, hostOf(pair), pathOf(pair)),
  );
  const byTime = after.ms / Math.max(1, before?.ms ?? 0);
  const all = together('', pairs);
  const moved = pairs.filter((pair) => {
    const [had, has] = [count(all.before) - count(pair.before), count(all.after) - count(pair.after)];
    if (had >= leastWitnesses) return hasMoved(pair, has / had);
    // A scanner that guesses IDs while clients go home looks similar, but rarely has their pace.
    const pace = count(pair.after) / (count(pair.before) * byTime);
    const isSwapped = pair.after.served <= 0.02 * count(pair.after) && pace > 0.5 && pace < 2;
    return (isExact(pair) || isSwapped) && hasMoved(pair, byTime);
  });
  const exact = pairs.filter((pair) => isExact(pair) && pair.before.served > 0);
  const pages = together('pages that were served before', exact);
  const [worst = hasMoved(pages, byTime) ? pages : undefined] = moved.toSorted(
    (one, other) => other.after.refused - one.after.refused,
  );
  if (worst === undefined) return undefined;
  const { name, status } = worst.after;
  const paths = pairs
    .filter((pair) => pair.before.served > 0 && pair.after.refused > 0 && pair.after.served === 0)
    .concat(moved);
  const more = moved.length > 1 ? `; ${moved.length - 1} more of its routes changed too` : '';
  const detail =
    `${share(worst.after, 'refused')} requests for ${name} were answered with ${status} after the change, ` +
    `${share(worst.before, 'refused')} before${more}`;
  return acceptable(coded('answers-changed', { detail }), paths.map(pathOf));
}

/** `scale`: requests that are expected now for each one before. */
function hasMoved(pair: Pair, scale: number): boolean {
  return lacksServed(pair, scale) && hasRisen(pair, 'refused');
}

function lacksServed(pair: Pair, scale: number): boolean {
  const expected = pair.before.served * scale;
  const missing = expected - pair.after.served;
  const chance = 3 * Math.sqrt(expected * (1 + scale));
  const isMissing = pair.after.served === 0 ? expected >= leastBad : missing > chance;
  return isMissing && missing >= leastRise * expected;
}

function hasRisen({ before, after }: Pair, kind: 'refused' | 'failed'): boolean {
  if (after[kind] < leastBad || before.served < count(before) / 2) return false;
  const [had, has] = [
    { bad: before[kind], all: count(before) },
    { bad: after[kind], all: count(after) },
  ];
  return has.bad / has.all - had.bad / had.all >= leastRise && riseOf(had, has) >= leastCertainty;
}

/** The routes that had requests before the change. */
export function pairsOf(before: TrafficWindow | undefined, { routes = [] }: TrafficWindow): Pair[] {
  const now = new Map(routes.map((route) => [route.name, route]));
  return (before?.routes ?? []).map((route) => ({
    before: route,
    after: now.get(route.name) ?? sumOfRoutes(route.name, []),
  }));
}

/** Several routes as one. */
export function together(name: string, pairs: readonly Pair[]): Pair {
  const sum = (side: keyof Pair): RouteAnswers =>
    sumOfRoutes(
      name,
      pairs.map((pair) => pair[side]),
    );
  return { before: sum('before'), after: sum('after') };
}

/** It stands for one path, so nobody can guess wrong ones. */
export function isExact({ before }: Pair): boolean {
  return !before.name.includes('{');
}

function hostOf({ before: { name } }: Pair): string {
  return name.replace(/\/.*/, '').replace(/^.* /, '');
}

/** The path in a route's name. */
export function pathOf({ before: { name } }: Pair): string {
  return name.includes('/') ? name.slice(name.indexOf('/')) : '/';
}

/** A route's requests that were answered. */
export function count({ served, refused, failed }: RouteAnswers): number {
  return served + refused + failed;
}

function share(route: RouteAnswers, kind: 'refused' | 'failed'): string {
  return `${route[kind]} of ${count(route)}`;
}
