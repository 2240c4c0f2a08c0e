import { type SparseCounts, toSparse } from '@shoal/common/latency-buckets';

/** How a request was answered, and how fast. */
export interface Outcome {
  readonly status: number;
  readonly isRefused: boolean;
  /** Number of the latency's bucket; undefined if the latency is unknown. */
  readonly bucket: number | undefined;
}

/** Counts requests and their latencies. Most groups only see a small range of latencies, so only that is kept. */
export class RequestCounts {
  requests = 0;
  errors = 0;
  refused = 0;
  /** Requests with 1xx, 2xx, 3xx and 4xx. */
  readonly statusClasses: number[] = [0, 0, 0, 0];
  /** Counts of the buckets from `#first` on. */
  readonly #latencies: number[] = [];
  #first = 0;

  add({ status, isRefused, bucket }: Outcome): void {
    this.requests += 1;
    const index = Math.floor(status / 100) - 1;
    if (status >= 500) this.errors += 1;
    else if (index >= 0) this.statusClasses[index] = (this.statusClasses[index] ?? 0) + 1;
    if (isRefused) this.refused += 1;
    if (bucket !== undefined) this.#addLatency(bucket);
  }

  get latencies(): SparseCounts {
    return toSparse(this.#latencies, this.#first);
  }

  #addLatency(bucket: number): void {
    const counts = this.#latencies;
    if (counts.length === 0) this.#first = bucket;
    for (; this.#first > bucket; this.#first -= 1) counts.unshift(0);
    const index = bucket - this.#first;
    while (counts.length <= index) counts.push(0);
    counts[index] = (counts[index] ?? 0) + 1;
  }
}
