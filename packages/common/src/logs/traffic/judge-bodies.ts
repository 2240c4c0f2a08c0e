import { type CodedText, coded } from '../../base/errors/coded-text.js';
import { acceptable, isBelowAny } from './accept.js';
import type { GateRules } from './judge.js';
import { leastBad, leastCertainty, type Pair, pairsOf, pathOf, together } from './judge-routes.js';
import { total } from './latency-buckets.js';
import { riseOf, type Sample } from './statistics.js';
import { countAt, quantileStep } from './waits.js';
import { type BodyKind, type RouteAnswers, type TrafficWindow, typeKinds } from './window.js';

/** The share of a route's answers that must have become empty, or of another type. Some clients may ask for that. */
const changedShare = 0.8;
/** The same for answers that break off: on one route, and on all together. */
const truncatedShare = { route: 0.2, service: 0.02 } as const;
/** The same for those that clients give up on: including the program's start, and later. */
const abandonedShare = { starting: 0.5, later: 0.2 } as const;
/** With more before the change, that is how the route works: clients leave a stream, or a poll has no news. */
const mostUsual = 0.25;

const typeWords = {
  html: 'HTML',
  json: 'JSON',
  xml: 'XML',
  text: 'plain text',
  other: 'another type',
} as const;

/** Answers with a good status that now break off, are empty, or have another media type; undefined: none. */
export function brokenBodies(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  { accepted, maxErrorRateIncrease }: GateRules,
): CodedText | undefined {
  const pairs = pairsOf(before, after).filter((pair) => pair.before.bodies !== undefined);
  const breaksOff = (pair: Pair, share: number): boolean =>
    hasRisen(pair, 'truncated', Math.max(share, maxErrorRateIncrease));
  const all = together('all routes', pairs);
  const truncated =
    pairs.find((pair) => breaksOff(pair, truncatedShare.route)) ??
    (breaksOff(all, truncatedShare.service) ? all : undefined);
  if (truncated !== undefined)
    return coded('answers-broken', { detail: riseWords(truncated, 'truncated', 'broke off') });
  for (const pair of pairs.filter((one) => !isBelowAny(accepted, pathOf(one)))) {
    const kind = (['empty', ...typeKinds] as const).find((one) => hasRisen(pair, one, changedShare));
    // An answer that used to be empty or broken may have any type now.
    if (kind === undefined || !typeKinds.some((one) => shareOf(pair.before, one) > 0.5)) continue;
    const what = kind === 'empty' ? 'were empty' : `had ${typeWords[kind]}`;
    return acceptable(coded('answers-broken', { detail: riseWords(pair, kind, what) }), [pathOf(pair)]);
  }
  return undefined;
}

/** A route whose clients now give up waiting; undefined: none. */
export function abandonedRoute(
  before: TrafficWindow | undefined,
  after: TrafficWindow,
  { accepted, observeMs, maxErrorRateIncrease }: GateRules,
): CodedText | undefined {
  const share = Math.max(abandonedShare[observeMs > 0 ? 'starting' : 'later'], maxErrorRateIncrease);
  const byTime = after.ms / Math.max(1, before?.ms ?? 0);
  const pair = pairsOf(before, after).find(
    (one) =>
      hasRisen(one, 'abandoned', share) &&
      !isBelowAny(accepted, pathOf(one)) &&
      !isImpatience(one, share) &&
      // Long requests are logged when they end. At first only the abandoned ones have, so their share proves nothing.
      sample(one.after, 'abandoned').bad >= leastBad + 3 * byTime * sample(one.before, 'abandoned').bad,
  );
  if (pair === undefined) return undefined;
  const detail = riseWords(pair, 'abandoned', 'took until the client gave up');
  return acceptable(coded('requests-hung', { detail }), [pathOf(pair)]);
}

/** Whether clients that leave this soon would have left the old version about as often. False if that is unknown. */
function isImpatience({ before: { waits = [] }, after }: Pair, leastRise: number): boolean {
  const patience: number[] = [];
  for (const { step, count } of after.unanswered ?? []) countAt(patience, step, count);
  if (waits.length === 0 || patience.length === 0) return false;
  const slower = { bad: total(waits.slice(quantileStep(patience, 0.5))), all: total(waits) };
  return (
    shareOf(after, 'abandoned') - slower.bad / slower.all < leastRise ||
    riseOf(slower, sample(after, 'abandoned')) < leastCertainty
  );
}

function sample({ bodies = {} }: RouteAnswers, kind: BodyKind): Sample {
  return { bad: bodies[kind] ?? 0, all: Object.values(bodies).reduce((sum, count) => sum + count, 0) };
}

function shareOf(route: RouteAnswers, kind: BodyKind): number {
  const { bad, all } = sample(route, kind);
  return bad / Math.max(1, all);
}

function hasRisen({ before, after }: Pair, kind: BodyKind, leastRise: number): boolean {
  if ((after.bodies?.[kind] ?? 0) < leastBad) return false;
  const usual = shareOf(before, kind);
  return (
    usual <= mostUsual &&
    shareOf(after, kind) - usual >= leastRise &&
    riseOf(sample(before, kind), sample(after, kind)) >= leastCertainty
  );
}

function riseWords({ before, after }: Pair, kind: BodyKind, what: string): string {
  const [had, has] = [sample(before, kind), sample(after, kind)];
  return `${has.bad} of ${has.all} answers for ${after.name} ${what} after the change, ${had.bad} of ${had.all} before`;
}
