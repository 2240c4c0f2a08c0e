import type { OperationInput, Scope, TrafficView } from '@shoal/common';
import { type Steps, stepFor, stepsIn } from './steps.js';
import { type Place, placeOf, placesWithin } from './tables.js';
import { TrafficGroups } from './traffic-groups.js';

const quarterHourMs = 900_000;
/** How many points a query returns at most, in all groups. */
const mostPoints = 40_000;

/** A query with its defaults filled in, so that every controller understands it the same way. */
export interface ResolvedTrafficQuery extends Readonly<OperationInput<'traffic.query'>> {
  readonly since: number;
  readonly until: number;
  readonly limit: number;
  /** The shortest step that is wanted, ms. */
  readonly stepMs: number;
  /** Only requests in this scope. */
  readonly within: Scope | undefined;
}

/** Fills in the defaults. `now`: ms since the epoch. */
export function resolveTrafficQuery(
  query: OperationInput<'traffic.query'>,
  within: Scope | undefined,
  now: number,
): ResolvedTrafficQuery {
  const { points = 90, limit = 20, until = now, since = until - quarterHourMs } = query;
  const stepMs = stepFor(until - since, Math.min(points, Math.floor(mostPoints / limit)));
  return { ...query, since, until, limit, stepMs, within };
}

/** Where the answer is. All places are in the same archive. */
export function placesOf(query: ResolvedTrafficQuery, siteOf: (node: string) => string | undefined): Place[] {
  const { within } = query;
  return within === undefined ? [placeOf(query, siteOf)] : placesWithin(query, within, siteOf);
}

/**
 * Answers with the counts that `fill` adds.
 *
 * @param storedMs - length of the longest periods that will be read
 * @param known - the time up to which nodes have sent their requests
 */
export async function answerTraffic(
  { by, since, until, stepMs, limit }: ResolvedTrafficQuery,
  storedMs: number,
  known: number,
  fill: (groups: TrafficGroups, steps: Steps) => Promise<void>,
): Promise<TrafficView> {
  const steps = stepsIn(since, until, Math.max(stepMs, storedMs), known);
  const groups = new TrafficGroups(steps, known);
  // There is always one group then, also without requests.
  if (by === 'all') groups.add(steps.since, '', { requests: 0, errors: 0, refused: 0, latencies: '' });
  await fill(groups, steps);
  return { ...steps, until: Math.min(steps.until, known), groups: await groups.view(limit) };
}
