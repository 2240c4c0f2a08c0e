import type { TrafficFigures } from '../api/views.js';

type Counted = Pick<TrafficFigures, 'requests' | 'errors' | 'statuses'>;

/** The classes of requests that aren't errors. */
export const statusClasses = ['2xx', '3xx', '4xx'] as const;
export type StatusClass = (typeof statusClasses)[number];

/**
 * The share of requests with this class, 0 to 1. If only some have a known class, they stand for the others.
 * Null without requests; undefined if it is unknown.
 */
export function statusShare(
  { requests, errors, statuses }: Counted,
  of: StatusClass,
): number | null | undefined {
  if (requests === 0) return null;
  if (statuses === undefined) return requests === errors ? 0 : undefined;
  const known = statuses['2xx'] + statuses['3xx'] + statuses['4xx'];
  return known === 0 ? 0 : (statuses[of] / known) * ((requests - errors) / requests);
}

/** The field `statuses` of several figures together. */
export function addStatuses(all: readonly Pick<Counted, 'statuses'>[]): Pick<Counted, 'statuses'> {
  const known = all.flatMap(({ statuses }) => statuses ?? []);
  const sum = (of: StatusClass): number => known.reduce((total, one) => total + one[of], 0);
  return known.length === 0 ? {} : { statuses: { '2xx': sum('2xx'), '3xx': sum('3xx'), '4xx': sum('4xx') } };
}
