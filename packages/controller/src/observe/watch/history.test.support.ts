import {
  countAt,
  gateRules,
  judge,
  persistentFaults,
  type RouteAnswers,
  sumOfWindows,
  type TrafficWindow,
  waitStep,
} from '@shoal/common';
import { bucketOf } from '@shoal/common/latency-buckets';
import { seeded } from '../../fleet/rollout/world.test.support.js';
import { type AddedRoute, recordRoute } from './added-route.test.support.js';
import { type Finding, laterRules, nextFinding, trafficProblem } from './finding.js';

/** What a change does to requests. Shares are from 0 to 1. */
export interface Fault {
  readonly failed?: number;
  /** Answered with 404: of all routes, or with `route` of the least used one. */
  readonly refused?: number;
  readonly route?: true;
  /** Clients give up on them, or their bodies break off. */
  readonly abandoned?: number;
  readonly truncated?: number;
  /** A factor. */
  readonly latency?: number;
  /** One more route. The change then restarts the service, as a release does. */
  readonly added?: AddedRoute;
}

/** Seconds: before the change, and of gate and watch together. */
const [beforeSeconds, afterSeconds] = [60, 130];
/** Clients give up after five seconds, far later than any route answers, so each of them looks like a hang. */
const gaveUpStep = waitStep(bucketOf(5));
/** A distribution of latencies: how many standard deviations from the median, and the share of requests. */
const spread = [-1.5, -0.5, 0.3, 1, 1.5, 2, 2.8].map((z, index) => ({
  z,
  share: [0.16, 0.3, 0.28, 0.15, 0.07, 0.03, 0.01][index] ?? 0,
}));

/**
 * Plays a change under random traffic: 0.5 to 300 requests a second on up to 8 routes, with usual errors and refusals.
 * Four in ten histories have a scanner, which may guess IDs; in four in ten the clients go home; one in twenty has a
 * second of errors. Clients give up on up to 15 % of a route's requests, and up to 1 % break off. In one of five
 * histories, up to all clients give up for one to five seconds.
 *
 * Returns the second at which the change is refused, or undefined.
 */
export function play(seed: number, fault: Fault = {}, requestsPerSecond?: number): number | undefined {
  const random = seeded(seed);
  const usual = record(random, fault, requestsPerSecond);
  const added =
    fault.added && recordRoute(fault.added, random, [beforeSeconds, beforeSeconds + afterSeconds]);
  const traffic: typeof usual = (...period) =>
    added ? sumOfWindows([usual(...period), added(...period)], 'side by side') : usual(...period);
  const before = traffic(0, beforeSeconds);
  const rules = gateRules(
    { observeMs: 10_000, adapts: true, changedAnswers: 'stop', brokenAnswers: 'stop' },
    added !== undefined,
  );
  let second = 1;
  for (; ; second += 1) {
    const { verdict } = judge(before, traffic(beforeSeconds, beforeSeconds + second), rules);
    if (verdict === 'fail') return second;
    if (verdict === 'pass') break;
  }
  let finding: Finding = { state: 'fine', since: 0, text: '' };
  for (; second < afterSeconds; second += finding.state === 'fine' ? 4 : 1) {
    const from = (ms: number): TrafficWindow =>
      traffic(beforeSeconds + Math.min(second, Math.max(ms / 1000, second - 60)), beforeSeconds + second);
    const after = from(finding.since);
    const longer = finding.persistentSince === undefined ? after : from(finding.persistentSince);
    const persistent = persistentFaults(before, longer, rules).failure;
    const problem = trafficProblem(before, after, laterRules(rules)) ?? persistent;
    finding = nextFinding(finding, {
      at: second * 1000,
      problem,
      cause: undefined,
      after,
      isFresh: false,
      isPersistent: persistent !== undefined,
    });
    if (finding.state === 'bad') return second;
  }
  return undefined;
}

/** Returns the requests between two seconds. */
function record(
  random: () => number,
  fault: Fault,
  given?: number,
): (since: number, until: number) => TrafficWindow {
  const between = (low: number, high: number): number => low * (high / low) ** random();
  const oneOf = (values: readonly number[]): number => values[Math.floor(random() * values.length)] ?? 0;
  const anySecond = (): number => Math.floor(random() * (beforeSeconds + afterSeconds));
  const rate = given ?? between(0.5, 300);
  const routes = Array.from({ length: oneOf([1, 2, 4, 8]) }, (_, index) => ({
    name: random() < 0.4 ? `GET /r${index}/{id}` : `GET /r${index}`,
    weight: 1 / (index + 1),
    refused: oneOf([0, 0, 0.02, 0.2]),
    abandoned: oneOf([0, 0.005, 0.03, 0.15]),
    truncated: oneOf([0, 0, 0.001, 0.01]),
  }));
  const weights = routes.reduce((sum, { weight }) => sum + weight, 0);
  const [failed, median, sigma] = [oneOf([0, 0, 0.001, 0.005, 0.02]), between(0.002, 0.2), between(0.3, 0.8)];
  const drift = between(0.9, 1.1);
  const scan = {
    at: random() < 0.4 ? anySecond() : -99,
    seconds: between(5, 60),
    rate: rate * between(0.2, 10),
  };
  const guessed = random() < 0.3 ? routes.findIndex(({ name }) => name.includes('{')) : -1;
  const home = {
    at: random() < 0.4 ? anySecond() : 999,
    seconds: between(0.1, 30),
    left: oneOf([0, 0.1, 0.5]),
  };
  const blipAt = random() < 0.05 ? anySecond() : -1;
  const impatience = {
    at: random() < 0.2 ? anySecond() : -99,
    seconds: between(1, 5),
    share: between(0.2, 1),
  };
  const buckets = [1, drift * (fault.latency ?? 1)].map((factor) =>
    spread.map(({ z }) => bucketOf(median * factor * Math.exp(sigma * z))),
  );
  // Running totals: five for each route, the scanner's other requests, and latencies before and after.
  const [scanned, timed] = [5 * routes.length, 5 * routes.length + 1];
  const totals = [new Float64Array(timed + 2 * spread.length)];
  const bySecond = Array.from(totals[0] ?? [], (): number[] => []);
  const errorsBySecond: number[] = [];
  for (let second = 0; second < beforeSeconds + afterSeconds; second += 1) {
    const row = Float64Array.from(totals[second] ?? []);
    const count = (index: number, mean: number): number => {
      const drawn = poisson(random, mean);
      row[index] = (row[index] ?? 0) + drawn;
      if (drawn > 0) countAt(bySecond[index] ?? [], second, drawn);
      if (drawn > 0 && index < scanned && index % 5 === 2) countAt(errorsBySecond, second, drawn);
      return drawn;
    };
    const isAfter = second >= beforeSeconds;
    const now = rate * (1 - (1 - home.left) * Math.min(1, Math.max(0, (second - home.at) / home.seconds)));
    const failing = (second === blipAt ? 0.2 : failed) + ((isAfter && fault.failed) || 0);
    const isImpatient = second >= impatience.at && second < impatience.at + impatience.seconds;
    let all = 0;
    for (const [index, route] of routes.entries()) {
      const isHit = isAfter && (!fault.route || index === routes.length - 1);
      const served = (1 - route.refused) * (1 - ((isHit && fault.refused) || 0));
      const abandoned = Math.max(
        isImpatient ? impatience.share : route.abandoned,
        (isHit && fault.abandoned) || 0,
      );
      const truncated = (1 - abandoned) * (route.truncated + ((isHit && fault.truncated) || 0));
      const good = served * (1 - failing);
      const shares = [
        good * (1 - abandoned - truncated),
        (1 - served) * (1 - failing),
        failing,
        good * abandoned,
        good * truncated,
      ];
      for (const [kind, share] of shares.entries())
        all += count(5 * index + kind, (now * share * route.weight) / weights);
    }
    if (second >= scan.at && second < scan.at + scan.seconds)
      count(guessed < 0 ? scanned : 5 * guessed + 1, scan.rate);
    for (const [index, { share }] of spread.entries())
      count(timed + (isAfter ? spread.length : 0) + index, all * share);
    totals.push(row);
  }
  return (since, until) => {
    const of = (index: number): number => (totals[until]?.[index] ?? 0) - (totals[since]?.[index] ?? 0);
    const part = (counts: readonly number[] = []): number[] => {
      const cut = counts.slice(since, until);
      while (cut.at(-1) === 0) cut.pop();
      return cut;
    };
    const steps = buckets[since < beforeSeconds ? 0 : 1]?.map(waitStep) ?? [];
    const answers = routes.map(({ name }, index): RouteAnswers => {
      const bodies = { html: of(5 * index), abandoned: of(5 * index + 3), truncated: of(5 * index + 4) };
      const answered = bodies.html + bodies.truncated + of(5 * index + 2);
      const waits: number[] = [];
      for (const [place, { share }] of spread.entries()) countAt(waits, steps[place] ?? 0, answered * share);
      if (bodies.abandoned > 0) countAt(waits, gaveUpStep, bodies.abandoned);
      const left = part(bySecond[5 * index + 3]).map((count, second) => ({
        second,
        step: gaveUpStep,
        count,
      }));
      return {
        name,
        bodies,
        waits,
        unanswered: left.filter(({ count }) => count > 0),
        errorsBySecond: part(bySecond[5 * index + 2]),
        served: bodies.html + bodies.truncated,
        refused: of(5 * index + 1),
        failed: of(5 * index + 2),
        status: 404,
      };
    });
    const latency = new Array<number>(Math.max(...buckets.flat()) + 1).fill(0);
    for (const [index, bucket] of buckets.flat().entries())
      latency[bucket] = (latency[bucket] ?? 0) + of(timed + index);
    // A scanner's requests are answered at once.
    latency[0] = of(scanned);
    const errors = answers.reduce((sum, route) => sum + route.failed, 0);
    const requests = answers.reduce(
      (sum, route) => sum + route.served + route.refused + (route.bodies?.['abandoned'] ?? 0),
      errors + of(scanned),
    );
    return {
      ms: (until - since) * 1000,
      requests,
      errors,
      errorsBySecond: part(errorsBySecond),
      latency,
      routes: answers,
    };
  };
}

/** A random count with this mean. */
export function poisson(random: () => number, mean: number): number {
  if (mean <= 0) return 0;
  if (mean > 20) {
    const normal = Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());
    return Math.max(0, Math.round(mean + Math.sqrt(mean) * normal));
  }
  let count = 0;
  for (let product = random(), limit = Math.exp(-mean); product > limit; product *= random()) count += 1;
  return count;
}
