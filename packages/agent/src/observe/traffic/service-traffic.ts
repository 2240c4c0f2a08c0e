import type { TrafficWindow } from '@shoal/common';
import { bucketCount, bucketOf } from '@shoal/common/latency-buckets';
import { isBroken, type LoggedRequest } from './request-of-line.js';

/** How many seconds are kept. */
export const keptSeconds: number = 300;

/** How long requests must fail until the service counts as failing, seconds. */
const failingSeconds = 5;
const failingShare = 0.05;
const failingRequests = 20;

/** A period's requests, without their latencies. */
interface Requests {
  readonly requests: number;
  readonly errors: number;
  readonly refused: number;
}

/**
 * A service's requests of the last five minutes, by second. Each second has the same place in all lists,
 * which is reused after five minutes.
 */
export class ServiceTraffic {
  /** Seconds since the epoch. */
  readonly #at = new Float64Array(keptSeconds);
  readonly #requests = new Uint32Array(keptSeconds);
  readonly #errors = new Uint32Array(keptSeconds);
  readonly #broken = new Uint32Array(keptSeconds);
  readonly #refused = new Uint32Array(keptSeconds);
  /**
   * Counts of latencies: all seconds of the first bucket, then those of the next. The system only provides
   * memory for parts that are used, here those with usual latencies: about 280 KB, at most 480 KB.
   */
  #latencies: Uint32Array | undefined;
  #lastSeen: number | undefined;
  /** The places with refused requests that haven't been reported. */
  readonly #unreported = new Set<number>();

  /**
   * When the last request was counted, independent of the request's own time; milliseconds since the epoch.
   */
  get lastSeen(): number | undefined {
    return this.#lastSeen;
  }

  /**
   * Counts a request that is seen at `now` and was answered at `at` (milliseconds since the epoch). Ignores
   * requests that are more than five minutes old or in the future.
   */
  count(request: LoggedRequest, now: number, at: number = request.at ?? now): void {
    const { status, seconds, isRefused } = request;
    this.#lastSeen = now;
    const place = this.#placeOf(Math.floor(at / 1000), Math.floor(now / 1000));
    if (place === undefined) return;
    increase(this.#requests, place);
    if (status >= 500) increase(this.#errors, place);
    if (isBroken(request)) increase(this.#broken, place);
    if (isRefused) {
      increase(this.#refused, place);
      this.#unreported.add(place);
    }
    if (seconds === undefined) return;
    this.#latencies ??= new Uint32Array(bucketCount * keptSeconds);
    increase(this.#latencies, bucketOf(seconds) * keptSeconds + place);
  }

  #placeOf(at: number, now: number): number | undefined {
    if (at > now + 1 || at <= now - keptSeconds) return undefined;
    const place = at % keptSeconds;
    const known = this.#at[place] ?? 0;
    if (known === at) return place;
    // A second beyond the present one is from before the clock was set back.
    if (known > at && known <= now + 1) return undefined;
    this.#at[place] = at;
    this.#requests[place] = 0;
    this.#errors[place] = 0;
    this.#broken[place] = 0;
    this.#refused[place] = 0;
    this.#unreported.delete(place);
    this.#clearLatencies(place);
    return place;
  }

  #clearLatencies(place: number): void {
    const latencies = this.#latencies;
    if (latencies === undefined) return;
    // Writing would make the system provide memory.
    for (let index = place; index < latencies.length; index += keptSeconds) {
      if (latencies[index] !== 0) latencies[index] = 0;
    }
  }

  /**
   * All requests from `since` to `until`, and how many were rejected because of the lease's limit. Both times
   * are milliseconds since the epoch and rounded up to whole seconds.
   */
  window(since: number, until: number): TrafficWindow & { readonly refused: number } {
    const places = this.#placesBetween(Math.ceil(since / 1000), Math.ceil(until / 1000));
    const latency = Array.from({ length: bucketCount }, (_, bucket) => {
      const start = bucket * keptSeconds;
      return places.reduce((sum, place) => sum + (this.#latencies?.[start + place] ?? 0), 0);
    });
    return { ms: Math.max(0, until - since), ...this.#sum(places), latency };
  }

  /** The requests of a window that hung or broke off. They aren't among its errors: the gate has other limits for them. */
  broken(since: number, until: number): number {
    const places = this.#placesBetween(Math.ceil(since / 1000), Math.ceil(until / 1000));
    return places.reduce((sum, place) => sum + (this.#broken[place] ?? 0), 0);
  }

  /**
   * How long a window up to `until` must be to include all refused requests before it that haven't been
   * reported, in milliseconds; 0 if there are none in the last five minutes.
   */
  unreportedMs(until: number): number {
    const end = Math.ceil(until / 1000);
    const ages = Array.from(this.#unreported, (place) => end - (this.#at[place] ?? 0));
    return Math.max(0, ...ages.filter((age) => age < keptSeconds)) * 1000;
  }

  /** The refused requests of a window up to `until` have been reported. */
  reported(until: number): void {
    const end = Math.ceil(until / 1000);
    for (const place of this.#unreported) if ((this.#at[place] ?? 0) < end) this.#unreported.delete(place);
  }

  /** More than 5 % of at least 20 requests failed in the last seconds before `now`. */
  isFailing(now: number): boolean {
    const end = Math.floor(now / 1000) + 1;
    const { requests, errors } = this.#sum(this.#placesBetween(end - failingSeconds, end));
    return requests >= failingRequests && errors > failingShare * requests;
  }

  /** From `first` until before `end`, seconds since the epoch. */
  #placesBetween(first: number, end: number): number[] {
    const places: number[] = [];
    for (const [place, at] of this.#at.entries()) if (at >= first && at < end) places.push(place);
    return places;
  }

  #sum(places: readonly number[]): Requests {
    const sumOf = (counts: Uint32Array) => places.reduce((sum, place) => sum + (counts[place] ?? 0), 0);
    return { requests: sumOf(this.#requests), errors: sumOf(this.#errors), refused: sumOf(this.#refused) };
  }
}

function increase(counts: Uint32Array, index: number): void {
  counts[index] = (counts[index] ?? 0) + 1;
}
