import type { TrafficFigures } from '@shoal/common';
import { shortest } from '@shoal/common/latency-buckets';
import { type LatencySum, type LatencyText, mergedLatencies } from './latency-sum.js';

/** Requests of one group in one period. */
export interface Counts {
  readonly requests: number;
  /** Answered with 5xx, or not at all. */
  readonly errors: number;
  /** Refused because of the lease's limit. */
  readonly refused: number;
  /** With the status classes; see `LatencySum`. */
  readonly latencies: string;
}

/** Counts that were read, perhaps from disk. */
export interface ReadCounts extends Omit<Counts, 'latencies'> {
  readonly latencies: LatencyText;
}

/** Joining texts is cheap, so they are only merged when there are this many. */
const mostJoined = 16;

/** Counts that others are added to. */
export class Tally implements Counts {
  requests = 0;
  errors = 0;
  refused = 0;
  latencies = '';
  #joined = 0;

  add({ requests, errors, refused, latencies }: Counts): void {
    this.requests += requests;
    this.errors += errors;
    this.refused += refused;
    if (latencies === '') return;
    this.latencies += latencies;
    this.#joined += 1;
    if (this.#joined < mostJoined) return;
    this.latencies = mergedLatencies(this.latencies);
    this.#joined = 1;
  }
}

/** Six decimals: rates to a thousandth of a request per second and latencies to a microsecond. */
function rounded(value: number): number {
  return Math.round(value * 1e6) / 1e6;
}

/**
 * What operations return about these requests.
 *
 * @param seconds - length of the period
 * @param latencies - the sum of `counts.latencies`
 */
export function figuresOf(
  { requests, errors, refused }: Omit<Counts, 'latencies'>,
  seconds: number,
  latencies: LatencySum,
): TrafficFigures {
  const part = (quantile: number): number | null => {
    const latency = requests === 0 ? null : latencies.quantile(quantile);
    if (latency === null) return null;
    return latency > shortest ? rounded(latency) : 0;
  };
  const [successes = 0, redirects = 0, clientErrors = 0] = latencies.statuses;
  const statuses = { '2xx': successes, '3xx': redirects, '4xx': clientErrors };
  return {
    requests,
    perSecond: seconds > 0 ? rounded(requests / seconds) : 0,
    errors,
    errorRate: requests === 0 ? null : rounded(errors / requests),
    refused,
    ...(successes + redirects + clientErrors > 0 ? { statuses } : {}),
    p50: part(0.5),
    p95: part(0.95),
    p99: part(0.99),
  };
}
