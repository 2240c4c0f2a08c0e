import { type CodedText, coded } from '../../base/errors/coded-text.js';
import { acceptable, isBelowAny } from './accept.js';
import type { GateRules } from './judge.js';
import { count, leastBad, leastCertainty, leastRise, type Pair, pairsOf, pathOf } from './judge-routes.js';
import { total } from './latency-buckets.js';
import { riseOf, type Sample } from './statistics.js';
import { countAt, hungStep, stepSeconds } from './waits.js';
import type { TrafficWindow } from './window.js';

/** Bad requests of one kind, before and after a change. */
export interface Symptom {
  readonly kind: 'failed' | 'hung' | 'unusable';
  /** Absent: it is about all requests. */
  readonly route?: string;
  readonly before: Sample;
  /** The bad ones after the change, by the second in which they began. */
  readonly bySecond: readonly number[];
  /** How long they take to appear in the log, seconds. Default: 0. */
  readonly loggedAfter?: number;
  /** All requests after the change. */
  readonly all: number;
  /** By how much their share must have risen, 0 to 1. */
  readonly leastRise: number;
  /** See `riseOf`. */
  readonly leastCertainty: number;
}

interface DescribedSymptom extends Symptom {
  readonly failure: CodedText;
}

/** What `persistentFaults` finds. Texts are sentences with the figures. */
export interface PersistentFaults {
  /** It fails the change. */
  readonly failure: CodedText | undefined;
  /** Requests hang, but the rules only warn about broken answers. */
  readonly warning: string | undefined;
  /** There are first signs, so more requests are worth waiting for. */
  readonly isSuspected: boolean;
}

/** A slow start or one disturbance may last this long, seconds. */
export const burstSeconds: number = 10;
/** Outside of the worst burst: so many bad requests, over so many seconds, with this share of the certainty. */
const beyondBurst = { bad: 3, seconds: 5, certainty: 0.5 } as const;
/** The share of a route's requests that must hang. */
const hungShare = 0.02;
/** Lower than for other faults of a route, because chance rarely meets the other conditions too. */
const routeCertainty = { failed: 11, hung: 14 } as const;
/** Bad requests must have become this many times as frequent. */
const leastFactor = 3;

/**
 * Requests that keep failing or hanging after a change. They can be too rare, or logged too late, for any few seconds to
 * show them, so the evidence is that they are spread over time.
 */
export function persistentFaults(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  rules: GateRules,
): PersistentFaults {
  const symptoms = symptomsOf(before, after, rules).filter((one) => hasRisen(one));
  const stops = ({ kind }: Symptom): boolean => kind === 'failed' || rules.brokenAnswers === 'stop';
  const found = symptoms.filter((one) => isPersistent(one, after.ms / 1000));
  return {
    failure: found.find(stops)?.failure,
    warning: found.find((one) => !stops(one))?.failure.message,
    isSuspected: symptoms.some((one) => isSuspected(one, after.ms / 1000)),
  };
}

/** The requests that failed or hung after a change, whether or not they have become more. */
export function symptomsOf(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  rules: GateRules,
): DescribedSymptom[] {
  const pairs = pairsOf(before, after);
  return [
    // An operator who allows that many errors doesn't expect single routes to be held to less.
    ...(rules.maxErrorRateIncrease < leastRise ? pairs.flatMap(routeErrors) : []),
    ...pairs.flatMap((pair) => routeHangs(pair, rules)),
    ...(before === undefined ? [] : serviceErrors(before, after, rules)),
  ];
}

/** How many requests hung, by the times that their routes had before the change. */
export function hungRequests(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  rules: GateRules,
): number {
  const symptoms = pairsOf(before, after).flatMap((pair) => routeHangs(pair, rules));
  return total(symptoms.map(({ bySecond }) => total(bySecond)));
}

function routeErrors({ before, after }: Pair): DescribedSymptom[] {
  if (!after.errorsBySecond?.length) return [];
  return [
    {
      kind: 'failed',
      route: after.name,
      before: { bad: before.failed, all: count(before) },
      bySecond: after.errorsBySecond,
      all: count(after),
      leastRise,
      leastCertainty: routeCertainty.failed,
      failure: coded('requests-failed', {
        detail: `${after.failed} of ${count(after)} requests failed for ${after.name} after the change, ${before.failed} of ${count(before)} before`,
      }),
    },
  ];
}

/** This includes routes that had no requests before. */
function serviceErrors(before: TrafficWindow, after: TrafficWindow, rules: GateRules): DescribedSymptom[] {
  if (!after.errorsBySecond?.length || after.requests < rules.minRequests) return [];
  return [
    {
      kind: 'failed',
      before: { bad: before.errors, all: before.requests },
      bySecond: after.errorsBySecond,
      all: after.requests,
      leastRise: rules.maxErrorRateIncrease,
      leastCertainty,
      failure: coded('requests-failed', {
        detail: `${after.errors} of ${after.requests} requests failed after the change, ${before.errors} of ${before.requests} before`,
      }),
    },
  ];
}

function routeHangs(pair: Pair, { accepted, maxErrorRateIncrease }: GateRules): DescribedSymptom[] {
  const { waits: usual = [] } = pair.before;
  const { name, waits = [], unanswered = [] } = pair.after;
  if (unanswered.length === 0 || total(usual) < leastBad || isBelowAny(accepted, pathOf(pair))) return [];
  const limit = hungStep(usual, 0.95);
  const bySecond: number[] = [];
  for (const one of unanswered) if (one.step >= limit) countAt(bySecond, one.second, one.count);
  // Also those that were answered in the end: less patient clients would have left them.
  const before = { bad: total(usual.slice(limit)), all: total(usual) };
  return [
    {
      kind: 'hung',
      route: name,
      before,
      bySecond,
      loggedAfter: stepSeconds(waits.length - 1),
      all: total(waits),
      leastRise: Math.max(hungShare, maxErrorRateIncrease),
      // Where long waits are usual, a minute may have had few of them by chance.
      leastCertainty: before.bad === 0 ? routeCertainty.hung : leastCertainty,
      failure: acceptable(
        coded('requests-hung', {
          detail:
            `${total(bySecond)} of ${total(waits)} requests for ${name} hung after the change: each took until the client gave up ` +
            `or it timed out. Before, ${before.bad} of ${before.all} took over ${stepSeconds(limit - 1).toFixed(1)}s`,
        }),
        [pathOf(pair)],
      ),
    },
  ];
}

/** Whether bad requests have become frequent enough to count. Default: among all of the symptom's requests. */
export function hasRisen(
  symptom: Symptom,
  { bad, all }: Sample = { bad: total(symptom.bySecond), all: symptom.all },
): boolean {
  const { before, leastRise } = symptom;
  if (bad === 0 || before.all === 0) return false;
  const usual = before.bad / before.all;
  return bad / all >= Math.max(usual + leastRise, leastFactor * usual);
}

/** See `riseOf`. */
export function certaintyOf({ before, bySecond, all }: Symptom): number {
  return riseOf(before, { bad: total(bySecond), all });
}

/** A symptom is over once the time without it is several times the usual gap between its requests. */
function isSuspected(symptom: Symptom, seconds: number): boolean {
  const { before, bySecond, loggedAfter = 0, leastCertainty } = symptom;
  if (before.bad > 0 && certaintyOf(symptom) < leastCertainty / 2) return false;
  const quiet = seconds - loggedAfter - bySecond.length;
  return quiet < 2 + (4 * bySecond.length) / total(bySecond);
}

/** Whether a symptom is certain, and is more than one burst in a period of so many seconds. */
export function isPersistent(symptom: Symptom, seconds: number): boolean {
  const { before, bySecond, all, leastCertainty } = symptom;
  if (total(bySecond) < leastBad || certaintyOf(symptom) < leastCertainty) return false;
  const others = withoutWorstBurst(bySecond);
  const bad = total(others);
  const rest = { bad, all: Math.max(bad, all * (1 - burstSeconds / seconds)) };
  return (
    bad >= beyondBurst.bad &&
    others.findLastIndex(Boolean) - others.findIndex(Boolean) >= beyondBurst.seconds &&
    hasRisen(symptom, rest) &&
    riseOf(before, rest) >= beyondBurst.certainty * leastCertainty
  );
}

function withoutWorstBurst(bySecond: readonly number[]): number[] {
  const bursts = bySecond.map((_, second) => total(bySecond.slice(second, second + burstSeconds)));
  return bySecond.toSpliced(bursts.indexOf(Math.max(...bursts)), burstSeconds);
}
