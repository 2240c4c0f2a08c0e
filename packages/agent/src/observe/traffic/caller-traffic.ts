import { copyString } from '@shoal/common';
import { AnswerLog } from './answer-log.js';
import { FrequentNames } from './frequent-names.js';
import { countBackends, mostBackends, type RequestCounter, storedOutcome } from './request-groups.js';
import type { LoggedRequest } from './request-of-line.js';
import { ServiceTraffic } from './service-traffic.js';
import type { SlotCounts } from './slot-counts.js';

/** The controller stores as many names. */
const mostLinks = 200;
/** A link without calls for this long may have been removed, milliseconds. */
const idleMs = 3_600_000;

interface Link {
  readonly answers: AnswerLog;
  /** Without latencies, which would take hundreds of kilobytes for each link. */
  readonly recent: ServiceTraffic;
}

/** The calls of one service through its local proxy, by the called service. None is a request of the caller. */
export class CallerTraffic implements RequestCounter {
  readonly #links = new Map<string, Link>();
  readonly #names = new FrequentNames(mostLinks);
  readonly #instances = new FrequentNames(mostBackends);
  readonly #shown: (name: string) => string;

  /** `shown`: how to show a route, without secrets. */
  constructor(shown: (name: string) => string) {
    this.#shown = shown;
  }

  /** Notes a call that ended at `at`, and returns it as its route's history classifies it. Times: ms since the epoch. */
  add(call: LoggedRequest, at: number, now: number): LoggedRequest {
    const link = call.isConnection ? undefined : this.#linkTo(call.service ?? '');
    const classified = link?.answers.add(call, Math.min(at, now)) ?? call;
    link?.recent.count({ status: classified.status, isRefused: false }, now, at);
    return classified;
  }

  #linkTo(service: string): Link | undefined {
    const known = this.#links.get(service);
    if (known !== undefined || this.#links.size >= mostLinks) return known;
    const link = { answers: new AnswerLog(this.#shown), recent: new ServiceTraffic() };
    this.#links.set(copyString(service), link);
    return link;
  }

  /** Counts a call on its link, and at the instance that got it, as a load balancer counts its backends. */
  count(call: LoggedRequest, slot: SlotCounts): void {
    const by = call.isConnection ? 'connection' : 'call';
    slot.add(by, this.#names.count(call.service ?? ''), storedOutcome(call));
    countBackends(call, slot, this.#instances);
  }

  /** The latest calls to a service. It is empty if there were none. */
  answersOf(service: string): AnswerLog {
    return this.#links.get(service)?.answers ?? new AnswerLog(this.#shown);
  }

  /** Many calls of a link are failing now. */
  isFailing(now: number): boolean {
    return [...this.#links.values()].some(({ recent }) => recent.isFailing(now));
  }

  forgetIdleLinks(now: number): void {
    for (const [service, { recent }] of this.#links)
      if (now - (recent.lastSeen ?? 0) > idleMs) this.#links.delete(service);
  }
}
