import {
  allowedErrorRate,
  allowedLatency,
  divergence,
  type GateRules,
  leastBad,
  leastRise,
  paceOf,
  pairsOf,
  type RouteAnswers,
  slowShare,
  type TrafficWindow,
} from '@shoal/common';
import { above } from '@shoal/common/latency-buckets';

/** Fewer requests, or a shorter time, prove nothing, however generous the limits are. */
const leastRequests = 500;
const leastMs = 200;
/** How probable such good figures may be for a change that is exactly at a limit. */
const doubt = 0.01;
/** A node that follows others only has to show that it isn't worse than this multiple of the allowed rise. */
const laterFactor = 3;
/** Unless `provesAtOnce`, this share of the time is watched whatever the evidence: some faults show late. */
export const leastShare: number = 0.3;

/** What is known besides a node's logged requests. */
export interface OtherEvidence {
  /** The same change on earlier nodes. Default: none. */
  readonly earlier?: Pick<TrafficWindow, 'requests' | 'errors'> | undefined;
  /** Requests that the service is working on. Default: unknown. */
  readonly open?: number | undefined;
}

/**
 * Whether the requests since a change prove that it is within the limits, so that watching longer would add little.
 * `before`: undefined if unknown.
 */
export function provesWithinLimits(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  rules: GateRules,
  { earlier, open }: OtherEvidence = {},
): boolean {
  const { ms, requests, errors, latency } = after;
  if (ms < leastMs || requests < rules.minRequests) return false;
  // A request that hangs isn't in the log yet. It is open, or only shows as one that is missing.
  const missing = open ?? Math.max(0, paceOf(before?.requests, before) * ms - requests);
  const allowed = allowedLatency(before, rules);
  const slow = missing + (allowed === undefined ? 0 : above(latency, allowed));
  if (!isBelow(slowShare, slow, requests + missing)) return false;
  const limit = allowedErrorRate(before, rules);
  const [bad, all] = [errors + (open ?? 0), requests + (open ?? 0)];
  if (requests >= leastRequests && isBelow(limit, bad, all)) return true;
  if (earlier === undefined || earlier.requests + requests < leastRequests) return false;
  const usual = limit - rules.maxErrorRateIncrease;
  return (
    errors <= usual * requests &&
    isBelow(usual + laterFactor * rules.maxErrorRateIncrease, bad, all) &&
    isBelow(limit, earlier.errors + bad, earlier.requests + all)
  );
}

/**
 * Whether nothing is left that `leastShare` of the time would show: no requests hang, and no route has a fault that the gate
 * would find in that time. After earlier nodes, a route only has to be checked if it got a new kind of answer.
 */
export function provesAtOnce(
  before: TrafficWindow,
  after: TrafficWindow,
  rules: GateRules,
  other: OtherEvidence & { readonly open: number },
): boolean {
  const isProved = (had: RouteAnswers, has: RouteAnswers): boolean => {
    const [was, is] = [kindsOf(had), kindsOf(has)];
    const [allBefore, all] = [answered(had), answered(has)];
    const shareBefore = (kind: string): number => (was[kind] ?? 0) / Math.max(1, allBefore);
    const expected = paceOf(allBefore, before) * leastShare * rules.observeMs;
    const isNews = Object.entries(is).some(([kind, count]) => count > Math.ceil(shareBefore(kind) * all));
    if (!isNews && (other.earlier !== undefined || expected < 2)) return true;
    const rise = Math.min(0.995, Math.max(leastRise, leastBad / expected));
    return Object.entries(is).every(([kind, count]) => isBelow(shareBefore(kind) + rise, count, all));
  };
  return (
    provesWithinLimits(before, after, rules, other) &&
    pairsOf(before, after).every((pair) => isProved(pair.before, pair.after))
  );
}

const answered = ({ served, refused, failed }: RouteAnswers): number => served + refused + failed;

const kindsOf = ({ refused, failed, bodies }: RouteAnswers): Readonly<Record<string, number>> => ({
  ...bodies,
  refused,
  failed,
});

/** Whether `bad` of `all` are too few to come from a true share of `limit` or more, by Chernoff's bound. */
function isBelow(limit: number, bad: number, all: number): boolean {
  if (all === 0 || bad / all >= limit) return limit > 1;
  return limit >= 1 || Math.exp(-divergence({ bad, all }, limit)) <= doubt;
}
