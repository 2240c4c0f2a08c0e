import { getOrAdd, outcomeOf, routeName, type TrafficWindow } from '@shoal/common';
import { bucketCount, bucketOf } from '@shoal/common/latency-buckets';
import { isBroken, type LoggedRequest } from './request-of-line.js';
import { routeOfPath } from './route-of-path.js';

/** Many logs only have whole seconds. */
const stampMs = 1000;

interface RouteCounts extends Record<'served' | 'refused' | 'failed' | 'status', number> {
  readonly name: string;
  readonly bodies: Record<string, number>;
}

/**
 * Counts the requests that were certainly made after a moment. Unlike the counts by second, it is exact within
 * a fraction of a second.
 */
export class Tally {
  readonly #since: number;
  readonly #latency = new Array<number>(bucketCount).fill(0);
  readonly #routes = new Map<string, RouteCounts>();
  #requests = 0;
  #errors = 0;
  #unknownStatuses = 0;
  #period: { readonly from: number; until: number } | undefined;
  /** Those of the newest moment. Until a later one is seen, it is unknown in how much time they arrived. */
  #newest: LoggedRequest[] = [];

  /** `since`: milliseconds since the epoch. */
  constructor(since: number) {
    this.#since = since;
  }

  /** The period for which the count is complete, and its requests. */
  get counted(): TrafficWindow {
    const ms = this.#period === undefined ? 0 : this.#period.until - this.#period.from;
    const routes = this.#routes.size > 0 && { routes: [...this.#routes.values()] };
    const unknown = this.#unknownStatuses > 0 && { unknownStatuses: this.#unknownStatuses };
    return {
      ms,
      requests: this.#requests,
      errors: this.#errors,
      latency: this.#latency,
      ...routes,
      ...unknown,
    };
  }

  /** `writtenAfter`: the earliest time at which its line may have been written, milliseconds since the epoch. */
  count(request: LoggedRequest, writtenAfter: number): void {
    // A program that buffers its log writes a line long after the answer.
    const moment = Math.min(writtenAfter, (request.at ?? writtenAfter) + stampMs - 1);
    if (moment - (request.seconds ?? request.streamSeconds ?? 0) * 1000 < this.#since) return;
    this.#period ??= { from: moment, until: moment };
    if (moment > this.#period.until) {
      this.#period.until = moment;
      for (const complete of this.#newest) this.#add(complete);
      this.#newest = [];
    }
    this.#newest.push(request);
  }

  #add(request: LoggedRequest): void {
    const { status, seconds } = request;
    this.#requests += 1;
    if (status >= 500 || isBroken(request)) this.#errors += 1;
    if (request.hasUnknownStatus) this.#unknownStatuses += 1;
    this.#addToRoute(request);
    if (seconds === undefined) return;
    const bucket = bucketOf(seconds);
    this.#latency[bucket] = (this.#latency[bucket] ?? 0) + 1;
  }

  #addToRoute({ method = '', host = '', path, status, body }: LoggedRequest): void {
    const [route, outcome] = [path && routeOfPath(path), outcomeOf(status)];
    if (!route || outcome === undefined) return;
    const name = routeName(method, host, route);
    const counts = getOrAdd(
      this.#routes,
      name,
      (): RouteCounts => ({ name, served: 0, refused: 0, failed: 0, status: 0, bodies: {} }),
    );
    counts[outcome] += 1;
    if (body !== undefined) counts.bodies[body] = (counts.bodies[body] ?? 0) + 1;
  }
}
