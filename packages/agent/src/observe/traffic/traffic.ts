import type { TrafficWindow } from '@shoal/common';
import {
  type AnswersRequest__Output,
  type AnswersResult,
  getOrAdd,
  type LogSource,
  linkOfCallName,
  rehearsalAddress,
  sumOfRoutes,
} from '@shoal/common';
import { quantile, toSparse } from '@shoal/common/latency-buckets';
import type { ObservedService } from '../model/observed-service.js';
import { AnswerLog } from './answer-log.js';
import { callOfLine } from './call-of-line.js';
import { CallerTraffic } from './caller-traffic.js';
import { ConsumerUse } from './consumer-use.js';
import { PopularPaths } from './popular-paths.js';
import { RequestGroups } from './request-groups.js';
import { type LoggedRequest, requestOfLine } from './request-of-line.js';
import { ServiceTraffic } from './service-traffic.js';
import { Tally } from './tally.js';
import { UnsentTraffic } from './unsent-traffic.js';
import type { OpenTally, TrafficReader } from './window.js';

/** Log lines may be read this much later than written, milliseconds, so samples leave this time out. */
const lateMs = 1000;
/** Longest period of a sample, milliseconds. */
const longestSampleMs = 60_000;
/** The gate judges so many pairs of a consumer and a route apart. */
const mostConsumerRoutes = 1000;

interface ObservedTraffic {
  readonly recent: ServiceTraffic;
  readonly groups: RequestGroups;
  readonly answers: AnswerLog;
  /** The same for requests that have a consumer, whose name is a part of their route's. */
  consumers?: AnswerLog;
  readonly paths: PopularPaths;
}

/**
 * Counts the requests of the services in force, from log sources that define the fields for it: by second for
 * this host, and by group for the next sample. Their calls through local proxies are counted apart.
 */
export class Traffic implements TrafficReader {
  /** Requests for the next sample. */
  readonly unsent: UnsentTraffic = new UnsentTraffic();
  readonly consumerUse: ConsumerUse = new ConsumerUse(() => this.#now());
  readonly #services = new Map<string, ObservedTraffic>();
  readonly #callers = new Map<string, CallerTraffic>();
  readonly #tallies = new Map<string, Tally>();
  readonly #now: () => number;
  readonly #shown: (name: string) => string;
  /** Services whose logs show which requests were rejected because of the lease's limit. */
  #refusing: ReadonlySet<string> = new Set();
  #refused = 0;

  /** `shown`: how to show a name from a log, without secrets. Default: unchanged. */
  constructor(now: () => number = Date.now, shown: (name: string) => string = (name) => name) {
    this.#now = now;
    this.#shown = shown;
  }

  /** Replaces the list of observed services. Counts of those that stay are kept. */
  follow(services: readonly ObservedService[]): void {
    const telling = services.filter(({ logs }) => logs.some(({ traffic, isCalls }) => traffic && !isCalls));
    const names = new Set(telling.map(({ service }) => service));
    for (const name of this.#services.keys()) if (!names.has(name)) this.#services.delete(name);
    for (const name of names) {
      if (this.#services.has(name)) continue;
      this.#services.set(name, {
        recent: new ServiceTraffic(),
        groups: new RequestGroups(this.#shown),
        answers: new AnswerLog(this.#shown),
        paths: new PopularPaths(this.#shown),
      });
    }
    const refusing = telling.filter(({ logs }) => logs.some((log) => log.traffic?.refused !== undefined));
    this.#refusing = new Set(refusing.map(({ service }) => service));
    this.#followCallers(services.filter(({ logs }) => logs.some(({ isCalls }) => isCalls)));
  }

  #followCallers(callers: readonly ObservedService[]): void {
    const names = new Set(callers.map(({ service }) => service));
    for (const name of this.#callers.keys()) if (!names.has(name)) this.#callers.delete(name);
    for (const name of names)
      getOrAdd(this.#callers, name, () => new CallerTraffic(this.#shown)).forgetIdleLinks(this.#now());
  }

  /**
   * Counts a line from a service's source. `writtenAt`: for lines without a time, milliseconds since the
   * epoch. Default: now. `writtenAfter`: the earliest time at which it may have been written. Returns its request.
   */
  line(
    service: string,
    { parser = 'plain', traffic, isCalls }: LogSource,
    text: string,
    writtenAt?: number,
    writtenAfter?: number,
  ): LoggedRequest | undefined {
    if (isCalls && traffic) return this.#call(service, callOfLine(text, traffic, this.#now()), writtenAt);
    const observed = this.#services.get(service);
    if (observed === undefined || traffic === undefined) return undefined;
    const now = this.#now();
    const logged = requestOfLine(parser, text, traffic, now);
    if (logged === undefined || logged.client?.endsWith(rehearsalAddress)) return logged;
    // Like a 429, a maintenance page is neither good nor bad. It still counts, or the share of other errors would rise.
    const counted = logged.isMaintenance ? { ...logged, status: 429 } : logged;
    const at = logged.at ?? writtenAt ?? now;
    const request = observed.answers.add(counted, Math.min(at, now));
    if (counted.consumer) {
      observed.consumers ??= new AnswerLog(this.#shown, mostConsumerRoutes);
      observed.consumers.add(counted, Math.min(at, now), `${counted.consumer}'s `);
      this.consumerUse.count(service, counted, Math.min(at, now));
    }
    observed.recent.count(request, now, at);
    observed.paths.count(request, now);
    this.#tallies.get(service)?.count(request, writtenAfter ?? writtenAt ?? now);
    // Stored figures only know classes of statuses, and alerts would take either class for a fault.
    if (!request.isMaintenance) this.unsent.count(service, request, at, now, observed.groups);
    if (request.isRefused) this.#refused += 1;
    return logged;
  }

  #call(name: string, call: LoggedRequest | undefined, writtenAt?: number): LoggedRequest | undefined {
    const caller = this.#callers.get(name);
    if (caller === undefined || !call?.service) return undefined;
    const now = this.#now();
    const at = call.at ?? writtenAt ?? now;
    this.unsent.count(name, caller.add(call, at, now), at, now, caller);
    return call;
  }

  /** Many requests of a service, or many calls of a link, are failing now. */
  get isFailing(): boolean {
    const now = this.#now();
    const own = Array.from(this.#services.values(), ({ recent }) => recent);
    return [...own, ...this.#callers.values()].some((counts) => counts.isFailing(now));
  }

  window(service: string, since: number, until: number): TrafficWindow | undefined {
    const observed = this.#services.get(service);
    if (observed === undefined) return undefined;
    const [{ routes = [], missingFiles, unknownStatuses, errorsBySecond } = {}] = observed.answers.windows(
      [{ backend: '', since, until }],
      this.#now(),
    );
    return {
      ...observed.recent.window(since, until),
      ...(routes.length > 0 && { routes }),
      ...(errorsBySecond && { errorsBySecond }),
      ...(missingFiles && { missingFiles }),
      ...(unknownStatuses && { unknownStatuses }),
    };
  }

  /** Counts the routes of an earlier window again. A new agent doesn't know that they were served. */
  expectRoutes(service: string, { routes = [] }: TrafficWindow): void {
    this.#services.get(service)?.answers.expect(
      routes.map(({ name }) => name),
      this.#now(),
    );
  }

  /** What the controller asks about a service's requests, or about the calls of a link by its `callName`. */
  answers({ id, service, periods, paths }: AnswersRequest__Output): AnswersResult {
    const observed = this.#services.get(service);
    const link = linkOfCallName(service);
    const answers = link ? this.#callers.get(link.caller)?.answersOf(link.service) : observed?.answers;
    if (answers === undefined) return { id };
    const now = this.#now();
    const asked = periods.map((one) => ({
      ...one,
      since: now - one.sinceMsAgo,
      until: now - one.untilMsAgo,
    }));
    const consumers = observed?.consumers?.windows(asked, now);
    const windows = answers.windows(asked, now).map(({ latency, ...counts }, index) => ({
      ...counts,
      ...toSparse(latency),
      ...(consumers && {
        consumers: consumers[index]?.routes?.map((route) => sumOfRoutes(route.name, [route])),
      }),
    }));
    // The generated types have no readonly lists.
    return {
      id,
      windows: windows as NonNullable<AnswersResult['windows']>,
      paths: paths && observed ? observed.paths.list(now) : [],
    };
  }

  lastSeen(service: string): number | undefined {
    return this.#services.get(service)?.recent.lastSeen;
  }

  tally(service: string, since: number): OpenTally | undefined {
    if (!this.#services.has(service)) return undefined;
    const tally = new Tally(since);
    this.#tallies.set(service, tally);
    return { counted: () => tally.counted, close: () => void this.#tallies.delete(service) };
  }

  /** Somebody waits for the service's next requests. */
  isAwaited(service: string): boolean {
    return this.#tallies.has(service);
  }

  /** Requests that services rejected because of the lease's limit, since the start. */
  get refused(): number {
    return this.#refused;
  }

  /**
   * Metrics of the last `intervalMs`, with their names in a sample. Without requests there is no error rate
   * and no latency. The period is longer if it has to include refused requests that no stored sample has,
   * because their warning depends on it. `isStored`: this sample will be stored. Default false.
   */
  metrics(intervalMs: number, { isStored = false }: { isStored?: boolean } = {}): Record<string, number> {
    const until = this.#now() - lateMs;
    const values: Record<string, number> = {};
    for (const [name, { recent }] of this.#services) {
      const usualMs = Math.min(Math.max(intervalMs, 1000), longestSampleMs);
      const ms = Math.max(usualMs, recent.unreportedMs(until));
      if (isStored) recent.reported(until);
      const { requests, errors, refused, latency } = recent.window(until - ms, until);
      const prefix = `service.${name}`;
      values[`${prefix}.requests_per_s`] = requests / (ms / 1000);
      if (this.#refusing.has(name)) values[`${prefix}.refused_per_s`] = refused / (ms / 1000);
      if (requests > 0)
        values[`${prefix}.error_rate`] = (errors + recent.broken(until - ms, until)) / requests;
      for (const percent of [50, 95, 99]) {
        const seconds = quantile(latency, percent / 100);
        if (seconds !== undefined) values[`${prefix}.latency_p${percent}_s`] = seconds;
      }
    }
    return values;
  }
}
