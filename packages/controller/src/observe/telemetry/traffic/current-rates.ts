import type { OperationInput, TrafficGroup, TrafficView } from '@shoal/common';

/** The shortest step. Current rates are those of the steps that overlap this time before a view's end, ms. */
const currentMs = 10_000;
const mostGroups = 200;

type Query = (input: OperationInput<'traffic.query'>) => Promise<TrafficView>;

function currentRate({ points }: TrafficGroup, { until, stepMs }: TrafficView): number {
  const latest = points.filter(({ at }) => at + stepMs > until - currentMs);
  const ms = until - (latest[0]?.at ?? until);
  return ms > 0 ? (latest.reduce((sum, { requests }) => sum + requests, 0) * 1000) / ms : 0;
}

/** Answers a query. If its period ends now, each group also gets its current rate. */
export async function withCurrentRates(
  input: OperationInput<'traffic.query'>,
  query: Query,
): Promise<TrafficView> {
  const view = await query(input);
  if (input.until !== undefined || view.groups.length === 0) return view;
  const end = { since: view.until - 2 * currentMs, until: view.until, points: 2, limit: mostGroups };
  const latest = view.stepMs <= currentMs ? view : await query({ ...input, ...end });
  const listed = new Set(view.groups.map(({ name }) => name));
  const rates = new Map<string, number>();
  for (const group of latest.groups) {
    const name = listed.has(group.name) ? group.name : 'other';
    rates.set(name, (rates.get(name) ?? 0) + currentRate(group, latest));
  }
  const isComplete = latest.groups.length < mostGroups;
  const groups = view.groups.map((group) => {
    const rate = rates.get(group.name) ?? (isComplete ? 0 : undefined);
    return rate === undefined ? group : { ...group, currentPerSecond: Number(rate.toFixed(2)) };
  });
  return { ...view, groups };
}
