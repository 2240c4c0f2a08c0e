import { type GateRules, mostFailing } from './judge.js';
import {
  burstSeconds,
  certaintyOf,
  hasRisen,
  isPersistent,
  type Symptom,
  symptomsOf,
} from './judge-persistent.js';
import {
  changedAnswers,
  count,
  isExact,
  leastBad,
  leastCertainty,
  leastRise,
  pairsOf,
} from './judge-routes.js';
import { quantile, total } from './latency-buckets.js';
import type { NewAnswers } from './new-answers.js';
import { divergence, riseOf, type Sample } from './statistics.js';
import type { RouteAnswers, TrafficWindow } from './window.js';

/** A caller's first crash or failed health check. Times are seconds from the start of the period. */
export interface Ailment {
  /** It happened between these. */
  readonly earliest: number;
  readonly latest: number;
  /** Most of its nodes have shown such a sign. */
  readonly isWidespread: boolean;
  /** Undefined until it has crashed again, or has stayed unhealthy. */
  readonly text: string | undefined;
}

/** What is known of a caller during the release of a service that it calls. */
export interface CallerFacts {
  /** Its requests in the minute before the release. */
  readonly before: TrafficWindow;
  /** Its requests since shortly before the release. */
  readonly after: TrafficWindow;
  /** In the same period, on the way to this caller. */
  readonly answers: NewAnswers;
  /** The errors of its nodes that got none of those answers. Default: none. */
  readonly spared?: Sample;
  readonly ailment?: Ailment | undefined;
}

/**
 * `broken`: it got worse with the new version's answers. `suspect`: so it seems, but it may be a short disturbance.
 * `unclear`: it got worse, and `doubt` speaks against the release. `harm` has the figures.
 */
export type CallerJudgment =
  | { readonly verdict: 'fine' }
  | { readonly verdict: 'suspect'; readonly harm?: string }
  | { readonly verdict: 'broken'; readonly harm: string }
  | { readonly verdict: 'unclear'; readonly harm: string; readonly doubt: string };

/** So many bad requests, with this certainty (see `riseOf`), are worth waiting for more. */
const firstSigns = { bad: 3, certainty: 11 } as const;
/** A suspicion is dropped if the new version has answered for this long without confirming it, seconds. */
const suspectedSeconds = 30;
/** How certain it must be that errors don't follow the new answers. Low, because a wrong doubt only leaves a warning. */
const doubtCertainty = 8;
/** Errors are present or absent in a period if it has more or less than this share of what the release would cause. */
const presentShare = 0.25;
/** Nodes count seconds by their own clocks, and read their logs late. */
const skewSeconds = 2;
/** Errors that pause for this long aren't caused by answers that go on, seconds. */
const pauseSeconds = 3;
/** With fewer errors than this, both in a second and for each new answer, their start is uncertain by too many seconds. */
const leastFrequency = 1 / 3;
/** A caller that outlived so many new answers didn't fail because of them. */
const harmlessAnswers = 3;

const harmWords = { failed: 'failed', hung: 'hung', unusable: 'were refused, empty or cut off' } as const;
const doubts = {
  already: 'it was already failing',
  early: 'that began before the new version answered it',
  late: 'the new version had answered it for a while without that',
  ended: 'that ended while the new version kept answering',
  few: 'most of its nodes are fine',
  rare: 'that is too rare to show when it began',
  others: 'that also hit requests that got no answer from the new version',
} as const;

/** A symptom over time. Times are seconds from the start of the period. */
interface Course {
  /** Over the whole period. */
  readonly bad: readonly number[];
  readonly requests: readonly number[];
  /** From then on, a request may have got a new answer. */
  readonly start: number;
  /** Requests that began later may not be in the log yet. */
  readonly end: number;
  /** The symptom since `start`. */
  readonly symptom: Symptom;
}

/**
 * Decides whether a release has broken a caller. The time before, the drain in which only old instances answered, and
 * the time since are an experiment: errors that the release causes begin with its first answers, and continue with them.
 */
export function judgeCaller(facts: CallerFacts, rules: GateRules): CallerJudgment {
  const { before, after, answers, ailment } = facts;
  const course = worstCourse(facts, rules);
  const wasFailing = isFailing({ bad: before.errors, all: before.requests });
  const prior = wasFailing ? doubts.already : course && earlierErrors(course);
  const certainFrom = answers.certain.findIndex(Boolean);
  const isCertain = certainFrom >= 0;
  const isOpen = (end: number): boolean =>
    end - (isCertain ? certainFrom : answers.runsFrom) < suspectedSeconds;
  // A caller that is down makes no calls, so the course of its errors says little.
  if (ailment !== undefined) {
    const { earliest, latest, isWidespread, text: harm } = ailment;
    const early = prior ?? (latest < answers.first ? doubts.early : undefined);
    const doubt = early ?? (sum(answers.certain, 0, earliest) >= harmlessAnswers ? doubts.late : undefined);
    if (harm !== undefined && doubt === undefined && isCertain && isWidespread)
      return { verdict: 'broken', harm };
    if (harm !== undefined && doubt !== undefined && (early || !course))
      return { verdict: 'unclear', harm, doubt };
    if (doubt === undefined && !course && isOpen(after.ms / 1000)) return { verdict: 'suspect' };
    if (harm !== undefined && !course)
      return { verdict: 'unclear', harm, doubt: isWidespread ? doubts.early : doubts.few };
  }
  if (course === undefined) return { verdict: 'fine' };
  const { symptom, start, end } = course;
  const harm = described(symptom);
  const doubt =
    prior ?? otherErrors(course, facts) ?? missingErrors(course, answers) ?? rareErrors(course, answers);
  const isClear = total(symptom.bySecond) >= leastBad && certaintyOf(symptom) >= leastCertainty;
  if (doubt !== undefined) return isClear ? { verdict: 'unclear', harm, doubt } : { verdict: 'fine' };
  if (isCertain && isPersistent(withoutRestarts(course, answers), after.ms / 1000 - start))
    return { verdict: 'broken', harm };
  return isOpen(end) ? { verdict: 'suspect', ...(isClear && { harm }) } : { verdict: 'fine' };
}

/** Whether a caller's requests are worse than before, for whatever reason. */
export function isCallerWorse(before: TrafficWindow, after: TrafficWindow, rules: GateRules): boolean {
  const answers = { possible: [], certain: [], first: 0, runsFrom: 0, later: [] };
  return worstCourse({ before, after, answers }, rules) !== undefined;
}

/** Whether a caller has more bad requests than usual. If not, nobody needs to ask for the calls. */
export function mayBeWorse(before: TrafficWindow, after: TrafficWindow, rules: GateRules): boolean {
  return allSymptoms(before, after, rules).some((symptom) => {
    const usual = shareOf(symptom.before) * symptom.all;
    return total(symptom.bySecond) >= Math.max(firstSigns.bad, usual + Math.sqrt(usual));
  });
}

/** The most certain symptom also shows best when it began. */
function worstCourse({ before, after, answers }: CallerFacts, rules: GateRules): Course | undefined {
  const { requestsBySecond = [] } = after;
  // A request may work for a while before it makes its call.
  const leadSeconds = skewSeconds + Math.floor(quantile(before.latency, 0.95) ?? 0);
  const start = Number.isFinite(answers.first) ? Math.max(0, Math.floor(answers.first) - leadSeconds) : 0;
  const end = Math.floor(after.ms / 1000 - skewSeconds - (quantile(after.latency, 1) ?? 0));
  const courses = allSymptoms(before, after, rules).map((whole): Course => {
    const requests = requestsBySecond.map((count) => (count * whole.all) / after.requests);
    const bySecond = whole.bySecond.slice(start);
    const all = Math.max(total(bySecond), Math.round(sum(requests, start)));
    return { bad: whole.bySecond, requests, start, end, symptom: { ...whole, bySecond, all } };
  });
  return courses
    .filter(({ symptom }) => total(symptom.bySecond) >= firstSigns.bad && hasRisen(symptom))
    .filter(({ symptom }) => certaintyOf(symptom) >= firstSigns.certainty)
    .sort((one, other) => certaintyOf(other.symptom) - certaintyOf(one.symptom))[0];
}

function allSymptoms(before: TrafficWindow, after: TrafficWindow, rules: GateRules): Symptom[] {
  // The accepted paths are those of the released service.
  const own = { ...rules, accepted: [] };
  return [...symptomsOf(before, after, own), ...unusableAnswers(before, after, own)];
}

function unusableAnswers(before: TrafficWindow, after: TrafficWindow, rules: GateRules): Symptom[] {
  const unusable = ({ unusableBySecond = [] }: RouteAnswers): number => total(unusableBySecond);
  const pairs = pairsOf(before, after).filter((pair) => unusable(pair.after) >= firstSigns.bad);
  // A scanner that guesses IDs adds 404s, but those come on top of the served requests.
  const haveMoved = pairs.length > 0 && changedAnswers(before, after, rules) !== undefined;
  return pairs
    .filter((pair) => isExact(pair) || haveMoved || pair.after.refused < unusable(pair.after) / 2)
    .map((pair) => ({
      kind: 'unusable',
      route: pair.after.name,
      before: { bad: unusable(pair.before), all: count(pair.before) },
      bySecond: pair.after.unusableBySecond ?? [],
      all: count(pair.after),
      leastRise: Math.max(leastRise, rules.maxErrorRateIncrease),
      leastCertainty,
    }));
}

function earlierErrors({ bad, requests, start, symptom }: Course): string | undefined {
  if (symptom.kind === 'failed' && isFailing(symptom.before)) return doubts.already;
  for (let second = 0; second < start; second += 1) {
    const count = sum(bad, second, start);
    if (isPresent({ bad: count, all: Math.max(count, sum(requests, second, start)) }, symptom))
      return doubts.early;
  }
  return undefined;
}

/** One answer breaks at most one request. */
function otherErrors(
  { bad, requests, symptom }: Course,
  { answers, spared }: CallerFacts,
): string | undefined {
  if (!Number.isFinite(answers.first)) return doubts.early;
  if (spared !== undefined && symptom.kind === 'failed' && isPresent(spared, symptom)) return doubts.others;
  const from = Math.max(0, answers.runsFrom);
  const usual = shareOf(symptom.before) * sum(requests, from);
  const most = usual + (1 + presentShare) * total(answers.possible);
  return sum(bad, from) > most + 2 * Math.sqrt(most) ? doubts.others : undefined;
}

/** Looks for a time in which the new answers did far less harm than on average. */
function missingErrors({ bad, requests, end, symptom }: Course, { certain }: NewAnswers): string | undefined {
  const from = certain.findIndex(Boolean);
  if (from < 0 || from >= end) return undefined;
  const usual = (since: number, until: number): number =>
    shareOf(symptom.before) * sum(requests, since, until);
  const all = sum(bad, from, end);
  const perAnswer = Math.max(0, all - usual(from, end)) / sum(certain, from, end);
  const isAbsent = (since: number, until: number, certainty = doubtCertainty): boolean => {
    const caused = perAnswer * sum(certain, since, until);
    // An answer and the request that it breaks can be counted in neighboring seconds.
    const seen = sum(bad, Math.max(0, since - 1), until + 1);
    if (seen >= usual(since, until) + presentShare * caused) return false;
    return 2 * divergence({ bad: seen, all }, (usual(since, until) + caused) / all) >= certainty;
  };
  for (let second = from + 1; second < end; second += 1) if (isAbsent(from, second)) return doubts.late;
  for (let second = from + 1; second < end; second += 1) if (isAbsent(second, end)) return doubts.ended;
  // Each restart may cause a burst. Chance has as many opportunities for a pause as there are errors.
  const certainty = doubtCertainty + 2 * Math.log(all);
  for (let second = from; second + pauseSeconds < end; second += 1)
    if (isAbsent(second, second + pauseSeconds, certainty)) return doubts.ended;
  return undefined;
}

function rareErrors({ bad, end }: Course, { certain }: NewAnswers): string | undefined {
  const from = certain.findIndex(Boolean);
  const chances = Math.min(end - from, sum(certain, from, end));
  return from >= 0 && sum(bad, from, end) < leastFrequency * chances ? doubts.rare : undefined;
}

/** The bursts of several slow starts must not add up to a lasting fault. */
function withoutRestarts({ symptom, requests, start }: Course, { later }: NewAnswers): Symptom {
  const counts = (count: number, second: number): number =>
    later.some(({ earliest, latest }) => second >= earliest - skewSeconds && second < latest + burstSeconds)
      ? 0
      : count;
  const bySecond = symptom.bySecond.map((count, index) => counts(count, start + index));
  return { ...symptom, bySecond, all: Math.max(total(bySecond), sum(requests.map(counts), start)) };
}

/** Whether other requests have the symptom too. */
function isPresent(sample: Sample, { before, bySecond, all }: Symptom): boolean {
  const isFrequent = sample.bad > 1 && shareOf(sample) >= (presentShare * total(bySecond)) / all;
  return isFrequent && riseOf(before, sample) >= doubtCertainty;
}

function isFailing(sample: Sample): boolean {
  return sample.bad > 1 && shareOf(sample) > mostFailing;
}

function described({ kind, route, before, bySecond, all }: Symptom): string {
  const requests = route === undefined ? 'requests' : `requests for ${route}`;
  return `${total(bySecond)} of ${all} ${requests} ${harmWords[kind]}, ${before.bad} of ${before.all} before`;
}

function shareOf({ bad, all }: Sample): number {
  return all === 0 ? 0 : bad / all;
}

function sum(counts: readonly number[], since: number, until: number = counts.length): number {
  let found = 0;
  for (let second = since; second < Math.min(until, counts.length); second += 1) found += counts[second] ?? 0;
  return found;
}
