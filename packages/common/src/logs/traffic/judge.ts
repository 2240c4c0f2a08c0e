import { formatDuration } from '../../base/config/duration.js';
import { type CodedText, coded } from '../../base/errors/coded-text.js';
import { counted } from '../../base/text/listed.js';
import { gateDefaults } from '../../model/spec/gate-defaults.js';
import type { GatePolicy, IntendedAnswers } from '../../wire/proto/index.js';
import { abandonedRoute, brokenBodies } from './judge-bodies.js';
import { hungRequests, persistentFaults } from './judge-persistent.js';
import { byConsumer, changedAnswers, failedConsumer, failedRoute } from './judge-routes.js';
import { above, quantile, total } from './latency-buckets.js';
import { riseOf } from './statistics.js';
import { farSlower } from './waits.js';
import type { TrafficWindow } from './window.js';

/** How a service's traffic is compared after a change. */
export interface GateRules {
  /** How long to watch it, milliseconds; 0: not at all. */
  readonly observeMs: number;
  /** The time is a default, so it depends on how many requests arrive. */
  readonly adapts: boolean;
  /** Allowed increase of the share of failed requests, 0 to 1. */
  readonly maxErrorRateIncrease: number;
  /** Allowed relative increase of the 95th percentile. */
  readonly maxLatencyIncrease: number;
  /** False if only a latency far above the usual one counts. */
  readonly comparesLatency: boolean;
  /** Fewer requests aren't conclusive. */
  readonly minRequests: number;
  /** What follows if answers move from 2xx to 3xx or 4xx. */
  readonly changedAnswers: 'stop' | 'warn';
  /** What follows if a visitor can't use answers that have a good status. */
  readonly brokenAnswers: 'stop' | 'warn';
  /** Paths at and below which either is intended. */
  readonly accepted: readonly string[];
  /** The service's changed access rules and maintenance pages. */
  readonly intended: readonly IntendedAnswers[];
}

/**
 * The rules of an offer with defaults filled in. `isRestarted`: the change restarted the process. Many programs
 * are slow at first, so their latency has a wide limit unless somebody has chosen one. So has that of a `service` with
 * changed access rules, which take time and change the mix of requests.
 */
export function gateRules(
  policy: GatePolicy | null | undefined,
  isRestarted: boolean = false,
  service?: string,
): GateRules {
  const intended = policy?.intended?.filter((one) => one.service === service) ?? [];
  const adapts = policy?.observeMs === undefined || policy.adapts === true;
  const isSlower = (isRestarted && adapts) || intended.length > 0;
  return {
    observeMs: policy?.observeMs ?? gateDefaults.laterObserveMs,
    adapts,
    comparesLatency: !(isSlower && policy?.maxLatencyIncrease === undefined),
    maxErrorRateIncrease: Number(policy?.maxErrorRateIncrease ?? gateDefaults.maxErrorRateIncrease),
    maxLatencyIncrease: Number(policy?.maxLatencyIncrease ?? gateDefaults.maxLatencyIncrease),
    minRequests: policy?.minRequests ?? gateDefaults.minRequests,
    changedAnswers: policy?.changedAnswers === 'stop' ? 'stop' : 'warn',
    brokenAnswers: policy?.brokenAnswers === 'stop' ? 'stop' : 'warn',
    accepted: policy?.accepted ?? [],
    intended,
  };
}

/** `watch`: not decided yet. The reason is a sentence with the figures. */
export type Judgment = (
  | { readonly verdict: 'watch' }
  | { readonly verdict: 'pass'; readonly reason: string }
  | { readonly verdict: 'fail'; readonly failure: CodedText }
) & { readonly warning?: string };

/** Seconds added to the allowed latency, for the noise of services that answer in less than a millisecond. */
const latencyFloor = 0.005;
/** The share of requests that may take longer than the allowed latency. */
export const slowShare: number = 0.05;
/** The same for the wide limit: while a restarted program is observed, and after that. */
const farSlowerShare = { starting: 0.5, later: 0.2 } as const;
/** A single bad request may be chance. */
const leastBad = 2;
/** See `riseOf`. The figures before a change vary by chance too. */
const leastCertainty = 11;
/**
 * If more requests than this share failed before a change, its latency isn't compared: errors are often answered
 * faster than requests that succeed, so a repair would seem to be slow.
 */
export const mostFailing: number = 0.05;
/** A program that starts slowly is watched for up to this long, milliseconds, to see if it stays slow. */
const warmUpMs = 15_000;
/** The same after first signs that requests keep failing or hanging. */
const suspectedMs = 28_000;

/**
 * Compares the traffic since a change with that before it (undefined: unknown). Fails as soon as the result
 * is certain, that is, even if all requests that are still expected succeed.
 */
export function judge(before: TrafficWindow | undefined, after: TrafficWindow, rules: GateRules): Judgment {
  const mayWarmUp = rules.observeMs > 0 && after.ms < warmUpMs;
  const slow = latencyProblem(before, after, rules);
  const errors = errorProblem(before, after, rules);
  if (errors !== undefined) return fail(coded('requests-failed', { detail: errors }));
  if (slow !== undefined && !(mayWarmUp && rules.adapts && !rules.comparesLatency))
    return fail(coded('requests-slower', { detail: slow }));
  const consumers = [before && byConsumer(before), byConsumer(after)] as const;
  // An operator who allows that many errors doesn't expect single routes to be held to less.
  const route =
    rules.maxErrorRateIncrease < 0.2
      ? (failedRoute(before, after) ?? failedConsumer(...consumers))
      : undefined;
  if (route !== undefined) return fail(coded('requests-failed', { detail: route }));
  const changed = changedAnswers(before, after, rules) ?? changedAnswers(...consumers, rules);
  if (changed !== undefined && rules.changedAnswers === 'stop') return fail(changed);
  const abandoned = abandonedRoute(before, after, rules);
  const broken = brokenBodies(before, after, rules) ?? (mayWarmUp ? undefined : abandoned);
  if (broken !== undefined && rules.brokenAnswers === 'stop') return fail(broken);
  const persistent = persistentFaults(before, after, rules);
  if (persistent.failure !== undefined) return fail(persistent.failure);
  const tolerated = broken?.message ?? persistent.warning;
  const warning = changed?.message ?? (tolerated && `${tolerated}. ${brokenAnswersHint}`);
  const isSuspected = persistent.isSuspected && rules.adapts && rules.observeMs > 0 && after.ms < suspectedMs;
  if (isSuspected || (mayWarmUp && (slow ?? abandoned)) || after.ms < timeFor(before, after, rules))
    return { verdict: 'watch', ...(warning && { warning }) };
  return { verdict: 'pass', reason: described(before, after, rules), ...(warning && { warning }) };
}

function fail(failure: CodedText): Judgment {
  return { verdict: 'fail', failure };
}

/** Ends a warning about answers that a visitor can't use. */
export const brokenAnswersHint: string =
  'To refuse such changes, remove "apply.brokenAnswers" from controller.yaml';

/** Whether so few requests arrive that the longest default time wouldn't bring enough. */
export function isIdle(before: TrafficWindow | undefined, rules: GateRules): boolean {
  return paceOf(before?.requests, before) * 2 * rules.observeMs < rules.minRequests;
}

/** How long to watch in total, milliseconds, as far as it is known now. */
function timeFor(before: TrafficWindow | undefined, after: TrafficWindow, rules: GateRules): number {
  const { observeMs, adapts, minRequests } = rules;
  if (!adapts || after.requests >= minRequests) return observeMs;
  return isIdle(before, rules) && isIdle(after, rules) ? observeMs / 2 : 2 * observeMs;
}

/** Requests per millisecond. */
export function paceOf(count: number | undefined, window: TrafficWindow | undefined): number {
  return window === undefined || window.ms === 0 ? 0 : (count ?? 0) / window.ms;
}

/** The share of requests that may fail after a change. */
export function allowedErrorRate(before: TrafficWindow | undefined, rules: GateRules): number {
  return errorRate(before) + rules.maxErrorRateIncrease;
}

/** The limit for the latency after a change, seconds; undefined if it isn't compared. */
export function allowedLatency(before: TrafficWindow | undefined, rules: GateRules): number | undefined {
  if (before === undefined || errorRate(before) > mostFailing) return undefined;
  if (rules.intended.some(({ opens }) => opens)) return undefined;
  const usual = quantile(before.latency, 0.95);
  if (usual === undefined || total(before.latency) < rules.minRequests) return undefined;
  const limit = usual * (1 + rules.maxLatencyIncrease) + latencyFloor;
  return rules.comparesLatency ? limit : Math.max(limit, farSlower(usual));
}

function errorProblem(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  rules: GateRules,
): string | undefined {
  const { requests, errors } = after;
  if (requests < rules.minRequests || errors < leastBad) return undefined;
  const allowed = allowedErrorRate(before, rules);
  const expected = requests + toCome(before?.requests, before, requests, after, rules);
  if (errors <= withChance(allowed * expected)) return undefined;
  const had = { bad: before?.errors ?? 0, all: before?.requests ?? 0 };
  if (had.all >= rules.minRequests && riseOf(had, { bad: errors, all: requests }) < leastCertainty)
    return undefined;
  return (
    `${percent(errorRate(after))} of ${requests} requests failed in the ${watched(after)} after the change, ` +
    `${rateBefore(before)} before; the limit is ${percent(allowed)}`
  );
}

/**
 * How many bad requests may occur if `count` are normal: two standard deviations more, so that a good change
 * rarely fails by chance.
 */
function withChance(count: number): number {
  return count + 2 * Math.sqrt(count);
}

/** How long the service was watched, in whole seconds if at least one. */
function watched({ ms }: TrafficWindow): string {
  const unit = ms < 1000 ? 100 : 1000;
  return formatDuration(Math.round(ms / unit) * unit);
}

function latencyProblem(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  rules: GateRules,
): string | undefined {
  const allowed = allowedLatency(before, rules);
  const timed = total(after.latency);
  if (before === undefined || allowed === undefined || timed < rules.minRequests) return undefined;
  const slow = above(after.latency, allowed);
  const expected = timed + toCome(total(before.latency), before, timed, after, rules);
  const { starting, later } = farSlowerShare;
  const share = rules.comparesLatency ? slowShare : rules.observeMs > 0 ? starting : later;
  if (slow < leastBad || slow <= withChance(share * expected)) return undefined;
  const had = { bad: above(before.latency, allowed), all: total(before.latency) };
  if (riseOf(had, { bad: slow, all: timed }) < leastCertainty) return undefined;
  return (
    `95 % of ${timed} requests took up to ${milliseconds(quantile(after.latency, 0.95))} in the ${watched(after)} after the change, ` +
    `up to ${milliseconds(quantile(before.latency, 0.95))} before; the limit is ${milliseconds(allowed)}`
  );
}

/** How many more requests to expect, at the higher of the two rates. */
function toCome(
  countBefore: number | undefined,
  before: TrafficWindow | undefined,
  count: number,
  after: TrafficWindow,
  rules: GateRules,
): number {
  const left = Math.max(0, rules.observeMs - after.ms);
  return left === 0 ? 0 : Math.max(paceOf(countBefore, before), paceOf(count, after)) * left;
}

/** Whether a window that passed shows that the change is good. */
export function isConclusive(after: TrafficWindow, rules: GateRules): boolean {
  return after.requests >= Math.max(1, rules.minRequests) && !mayHideErrors(after, rules);
}

/** If all calls with an unknown status had failed, that would be over the limit. */
function mayHideErrors({ requests, unknownStatuses = 0 }: TrafficWindow, rules: GateRules): boolean {
  return unknownStatuses > rules.maxErrorRateIncrease * requests;
}

/** The figures of a change that passed, as a sentence. */
export function described(before: TrafficWindow | undefined, after: TrafficWindow, rules: GateRules): string {
  const { requests, errors, missingFiles = 0 } = after;
  const time = watched(after);
  const missing = missingFiles > 0 ? `; requests for hashed files that weren't found: ${missingFiles}` : '';
  if (requests === 0) return `no requests in ${time}, so there is nothing to compare${missing}`;
  if (requests < rules.minRequests)
    return `only ${counted(requests, 'request')} in ${time}, too few to compare (minimum ${rules.minRequests})${missing}`;
  if (mayHideErrors(after, rules))
    return `the log doesn't show the gRPC status of ${after.unknownStatuses} of ${requests} requests in ${time}${missing}`;
  const p95 = quantile(after.latency, 0.95);
  const usual = before === undefined ? undefined : quantile(before.latency, 0.95);
  const latency =
    p95 === undefined
      ? ''
      : `, 95 % within ${milliseconds(p95)}${usual === undefined ? '' : ` (${milliseconds(usual)} before)`}`;
  const hung = hungRequests(before, after, rules);
  const cut = total((after.routes ?? []).map(({ bodies }) => bodies?.['truncated'] ?? 0));
  const broken = `${hung > 0 ? `, ${hung} hung` : ''}${cut > 0 ? `, ${cut} broke off` : ''}`;
  const failed = missing || broken ? `${errors} with 5xx` : `${percent(errorRate(after))} failed`;
  return `${requests} requests in ${time}, ${failed} (${rateBefore(before)} before)${broken}${latency}${missing}`;
}

function errorRate(window: TrafficWindow | undefined): number {
  return window === undefined || window.requests === 0 ? 0 : window.errors / window.requests;
}

function rateBefore(before: TrafficWindow | undefined): string {
  if (before === undefined || before.requests === 0) return 'unknown';
  return `${percent(errorRate(before))} of ${before.requests}`;
}

function percent(share: number): string {
  return `${Number((share * 100).toFixed(share < 0.1 ? 2 : 1))} %`;
}

function milliseconds(seconds: number | undefined): string {
  const ms = (seconds ?? 0) * 1000;
  return `${Number(ms.toFixed(ms < 10 ? 1 : 0))} ms`;
}
