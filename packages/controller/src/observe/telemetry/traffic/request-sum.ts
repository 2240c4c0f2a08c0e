import type { ReadCounts } from './counts.js';
import { LatencySum } from './latency-sum.js';

/** Adds up counts whose latencies are evaluated. */
export class RequestSum {
  requests = 0;
  errors = 0;
  refused = 0;
  readonly latencies: LatencySum = new LatencySum();

  clear(): void {
    this.requests = 0;
    this.errors = 0;
    this.refused = 0;
    this.latencies.clear();
  }

  /** Adds counts, but not their latencies. */
  count({ requests, errors, refused }: Omit<ReadCounts, 'latencies'>): void {
    this.requests += requests;
    this.errors += errors;
    this.refused += refused;
  }

  add(counts: ReadCounts): void {
    this.count(counts);
    this.latencies.add(counts.latencies);
  }

  addSum(sum: RequestSum): void {
    this.count(sum);
    this.latencies.addSum(sum.latencies);
  }

  /** Removes a part of what was added. */
  subtract({ requests, errors, refused, latencies }: RequestSum): void {
    this.requests -= requests;
    this.errors -= errors;
    this.refused -= refused;
    this.latencies.addSum(latencies, -1);
  }
}
