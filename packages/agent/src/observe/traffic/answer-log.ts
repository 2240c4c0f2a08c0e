import {
  countAt,
  getOrAdd,
  outcomeOf,
  type RouteAnswers,
  routeName,
  showsWait,
  type TrafficWindow,
  typeKinds,
  waitStep,
} from '@shoal/common';
import { bucketCount, bucketOf, noLatencies } from '@shoal/common/latency-buckets';
import { backendsOfRequest } from './backends-of-request.js';
import { HashedFiles } from './hashed-files.js';
import { NumberedNames } from './numbered-names.js';
import type { LoggedRequest } from './request-of-line.js';
import { classifyAlone, RouteHistory } from './route-history.js';
import { routeOfPath } from './route-of-path.js';
import { keptSeconds } from './service-traffic.js';

/** The requests that began in a period, milliseconds since the epoch. */
export interface AnswerPeriod {
  /** Only those that were passed on to this server. Empty: all. */
  readonly backend: string;
  readonly since: number;
  readonly until: number;
}

/** 1.5 MB. Above 430 requests a second, it holds less than five minutes. */
const mostEntries = 2 ** 17;
/** Second; backend and route; flags, status, kind of body and latency bucket. */
const entryWords = 3;
/** One backend's part of a request that went to several. The whole request has another entry. */
const retried = 1 << 30;
/** The client didn't get a hashed file. */
const missing = 1 << 29;
/** See `LoggedRequest.isStalledUpload`. */
const stalled = 1 << 28;
/** See `LoggedRequest.hasUnknownStatus`. */
const unknown = 1 << 27;
/** By their numbers in an entry. */
const bodyKinds = [undefined, 'empty', 'truncated', 'abandoned', ...typeKinds] as const;

function answerWord({ status, seconds }: Pick<LoggedRequest, 'status' | 'seconds'>): number {
  return (status << 16) | (seconds === undefined ? bucketCount : bucketOf(seconds));
}

/** A service's latest requests, one by one, so that any period of any backend can be added up. */
export class AnswerLog {
  #entries = new Uint32Array(64 * entryWords);
  /** Where the next entry goes. It replaces the oldest. */
  #next = 0;
  /** Entries up to this second were replaced. */
  #lostUntil = 0;
  readonly #backends = new NumberedNames(10_000);
  readonly #routes: NumberedNames;
  /** By the numbers of their routes. */
  readonly #histories: RouteHistory[] = [];
  readonly #files = new HashedFiles();

  /** `shown`: how to show a name, without secrets. */
  constructor(shown: (name: string) => string, mostRoutes = 200) {
    this.#routes = new NumberedNames(mostRoutes, shown);
  }

  /**
   * `at`: when it was answered, milliseconds since the epoch. `prefix`: for its route's name.
   * Returns it as its route's history classifies it.
   */
  add(logged: LoggedRequest, at: number, prefix = ''): LoggedRequest {
    const { status, path, method = '', host = '' } = logged;
    const second = Math.floor(at / 1000 - Math.floor(logged.seconds ?? logged.streamSeconds ?? 0));
    const miss = this.#files.miss(logged);
    // Each release replaces such files, so that says nothing about their route.
    const plain = path === undefined || miss === 'replaced' ? undefined : routeOfPath(path);
    // A form that was accepted is answered with a redirect.
    const isServed =
      outcomeOf(status) === 'served' || (method === 'POST' && (status === 302 || status === 303));
    const route = plain ? this.#routes.number(prefix + routeName(method, host, plain), second, isServed) : 0;
    const request = route === 0 ? classifyAlone(logged) : this.#historyOf(route).classify(logged, second);
    const { seconds, body, isStalledUpload, hasUnknownStatus } = request;
    const result =
      (miss === undefined ? 0 : missing) |
      (isStalledUpload ? stalled : 0) |
      (hasUnknownStatus ? unknown : 0) |
      (bodyKinds.indexOf(body) << 12);
    const calls = backendsOfRequest(request);
    let backend = 0;
    for (const call of calls) {
      const number = this.#backends.number(call.backend, second, true);
      if (calls.length === 1 && call.seconds === seconds) backend = number;
      else if (call === calls.at(-1))
        this.#put(second, (number << 16) | route, retried | result | answerWord(call));
      // The client never saw a 404 after which another backend was asked.
      else this.#put(second, (number << 16) | (call.status === 404 ? 0 : route), retried | answerWord(call));
    }
    this.#put(second, (backend << 16) | route, result | answerWord(request));
    return request;
  }

  #historyOf(route: number): RouteHistory {
    const name = this.#routes.name(route);
    const known = this.#histories[route];
    const history = known?.name === name ? known : new RouteHistory(name);
    this.#histories[route] = history;
    return history;
  }

  /** Counts these routes even if they are never served. `at`: milliseconds since the epoch. */
  expect(routes: readonly string[], at: number): void {
    for (const route of routes) this.#routes.number(route, Math.floor(at / 1000), true);
  }

  #put(second: number, names: number, answer: number): void {
    const { length } = this.#entries;
    if (this.#next === length) {
      const isNeeded = second - (this.#entries[0] ?? 0) < keptSeconds && length < mostEntries * entryWords;
      if (isNeeded) {
        const larger = new Uint32Array(2 * length);
        larger.set(this.#entries);
        this.#entries = larger;
      } else this.#next = 0;
    }
    this.#lostUntil = this.#entries[this.#next] || this.#lostUntil;
    this.#entries[this.#next] = second;
    this.#entries[this.#next + 1] = names;
    this.#entries[this.#next + 2] = answer;
    this.#next += entryWords;
  }

  /**
   * The requests of each period, in whole seconds. A window is shorter if its start is no longer known. Each backend
   * may occur once.
   */
  windows(periods: readonly AnswerPeriod[], now: number): TrafficWindow[] {
    const known = Math.max(this.#lostUntil + 1, now / 1000 - keptSeconds);
    const sums = periods.map(({ since, until }) => new Sum(Math.max(since / 1000, known), until / 1000));
    const all = sums[periods.findIndex(({ backend }) => backend === '')];
    const byBackend = new Map(
      periods.map(({ backend }, index) => [this.#backends.find(backend), sums[index]]),
    );
    const entries = this.#entries;
    for (let index = 0; index < entries.length; index += entryWords) {
      const second = entries[index] ?? 0;
      const names = entries[index + 1] ?? 0;
      const answer = entries[index + 2] ?? 0;
      if ((answer & retried) === 0) all?.add(second, names & 0xffff, answer);
      byBackend.get(names >>> 16)?.add(second, names & 0xffff, answer & ~retried);
    }
    return sums.map((sum) => sum.window(this.#routes));
  }
}

type RouteCounts = Record<'served' | 'refused' | 'failed' | 'status', number> & {
  bodies?: Record<string, number>;
  waits?: number[];
  errorsBySecond?: number[];
  unusableBySecond?: number[];
  /** Waits, by second. */
  unanswered?: Map<number, number[]>;
};

/** Adds up the entries of one period. */
class Sum {
  readonly #since: number;
  readonly #until: number;
  readonly #counts = { requests: 0, errors: 0, latency: noLatencies() };
  readonly #routes = new Map<number, RouteCounts>();
  readonly #errorsBySecond: number[] = [];
  readonly #requestsBySecond: number[] = [];
  #missingFiles = 0;
  #unknownStatuses = 0;

  /** Seconds since the epoch. */
  constructor(since: number, until: number) {
    this.#since = since;
    this.#until = until;
  }

  add(second: number, route: number, answer: number): void {
    if (second < this.#since || second >= this.#until) return;
    const counts = this.#counts;
    const status = (answer >>> 16) & 0x3ff;
    const body = bodyKinds[(answer >>> 12) & 0xf];
    const bucket = answer & 0xfff;
    const outcome = outcomeOf(status);
    const offset = Math.floor(second - this.#since);
    counts.requests += 1;
    countAt(this.#requestsBySecond, offset);
    if (outcome === 'failed') counts.errors += 1;
    if (bucket < bucketCount) counts.latency[bucket] = (counts.latency[bucket] ?? 0) + 1;
    if (answer & missing) this.#missingFiles += 1;
    if (answer & unknown) this.#unknownStatuses += 1;
    if (answer & stalled) return;
    if (outcome === 'failed') countAt(this.#errorsBySecond, offset);
    if (route === 0 || (outcome ?? body) === undefined) return;
    const answers = this.#routes.get(route) ?? { served: 0, refused: 0, failed: 0, status: 0 };
    this.#routes.set(route, answers);
    if (body !== undefined) {
      answers.bodies ??= {};
      answers.bodies[body] = (answers.bodies[body] ?? 0) + 1;
    }
    if (outcome !== undefined) answers[outcome] += 1;
    if (outcome === 'refused') answers.status = status;
    if (outcome === 'failed') {
      answers.errorsBySecond ??= [];
      countAt(answers.errorsBySecond, offset);
    } else if (outcome === 'refused' || body === 'empty' || body === 'truncated') {
      answers.unusableBySecond ??= [];
      countAt(answers.unusableBySecond, offset);
    }
    if (bucket === bucketCount || !showsWait(status)) return;
    answers.waits ??= [];
    countAt(answers.waits, waitStep(bucket));
    if (body !== 'abandoned' && status !== 504) return;
    answers.unanswered ??= new Map();
    countAt(
      getOrAdd(answers.unanswered, offset, () => []),
      waitStep(bucket),
    );
  }

  window(names: NumberedNames): TrafficWindow {
    const ms = Math.max(0, Math.round((this.#until - this.#since) * 1000));
    const routes = [...this.#routes].map(
      ([number, { unanswered, ...answers }]): RouteAnswers => ({
        name: names.name(number),
        ...answers,
        ...(unanswered && {
          unanswered: [...unanswered].flatMap(([second, waits]) =>
            waits.flatMap((count, step) => (count === 0 ? [] : [{ second, step, count }])),
          ),
        }),
      }),
    );
    return {
      ms,
      ...this.#counts,
      routes,
      ...(this.#requestsBySecond.length > 0 && { requestsBySecond: this.#requestsBySecond }),
      ...(this.#errorsBySecond.length > 0 && { errorsBySecond: this.#errorsBySecond }),
      ...(this.#missingFiles > 0 && { missingFiles: this.#missingFiles }),
      ...(this.#unknownStatuses > 0 && { unknownStatuses: this.#unknownStatuses }),
    };
  }
}
