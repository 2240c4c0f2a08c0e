import {
  allowedErrorRate,
  allowedLatency,
  divergence,
  type GateRules,
  paceOf,
  slowShare,
  type TrafficWindow,
} from '@shoal/common';
import { above } from '@shoal/common/latency-buckets';

/** Fewer requests, or a shorter time, prove nothing, however generous the limits are. */
const leastRequests = 500;
const leastMs = 200;
/** How probable such good figures may be for a change that is exactly at a limit. */
const doubt = 0.01;

/**
 * Whether the requests since a change prove that it is within the limits, so that watching longer would add little.
 * `before`: undefined if unknown.
 */
export function provesWithinLimits(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  rules: GateRules,
): boolean {
  const { ms, requests, errors, latency } = after;
  if (ms < leastMs || requests < Math.max(leastRequests, rules.minRequests)) return false;
  // A request that hangs isn't in the log yet. It only shows as one that is missing.
  const missing = Math.max(0, paceOf(before?.requests, before) * ms - requests);
  const allowed = allowedLatency(before, rules);
  const slow = missing + (allowed === undefined ? 0 : above(latency, allowed));
  return (
    isBelow(allowedErrorRate(before, rules), errors, requests) && isBelow(slowShare, slow, requests + missing)
  );
}

/** Whether `bad` of `all` are too few to come from a true share of `limit` or more, by Chernoff's bound. */
function isBelow(limit: number, bad: number, all: number): boolean {
  if (bad / all >= limit) return false;
  return limit >= 1 || Math.exp(-divergence({ bad, all }, limit)) <= doubt;
}
