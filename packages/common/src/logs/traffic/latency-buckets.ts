/**
 * Latency histograms that can be added up, over time and over nodes (`@shoal/common/latency-buckets`). Each
 * bucket reaches 4 % further than the one before it, so its middle differs by at most 2 % from all latencies
 * in it.
 */

/** Up to this latency, seconds, all are in the first bucket. Logs with whole milliseconds have 0 there. */
export const shortest: number = 0.000_1;
const growth = 1.04;
const perBucket = Math.log(growth);

/** Number of buckets. The last one ends at 10 minutes; longer latencies are counted there. */
export const bucketCount: number = 400;

/** Counts by bucket, with the numbers from `bucketOf`; missing ones are 0. */
export type LatencyCounts = ArrayLike<number>;

/** Only the buckets that aren't empty, as agents send them. */
export interface SparseCounts {
  /** Numbers of the buckets, rising. */
  readonly buckets: readonly number[];
  readonly bucketCounts: readonly number[];
}

/** The bucket of a latency in seconds. */
export function bucketOf(seconds: number): number {
  if (!(seconds > shortest)) return 0;
  return Math.min(Math.ceil(Math.log(seconds / shortest) / perBucket - 1e-9), bucketCount - 1);
}

/** The longest latency of a bucket, seconds. */
function edge(bucket: number): number {
  return bucket < 0 ? 0 : shortest * growth ** bucket;
}

/** The latency that differs least, relatively, from all others of the bucket. */
export function middle(bucket: number): number {
  return bucket === 0 ? shortest : (edge(bucket) * 2) / (growth + 1);
}

/**
 * The latency in seconds that a part (0 to 1) of the requests didn't exceed, accurate to 2 % from 0.1 ms to 10
 * minutes; undefined if there are no values. `first`: number of the bucket that `counts` starts with.
 */
export function quantile(counts: LatencyCounts, part: number, first: number = 0): number | undefined {
  const all = total(counts);
  if (all === 0) return undefined;
  // Without the small margin, 7 % of 100 would be the eighth, because of rounding.
  const wanted = Math.max(1, Math.ceil(part * all * (1 - 1e-12)));
  let seen = 0;
  for (let bucket = 0; bucket < counts.length; bucket += 1) {
    seen += counts[bucket] ?? 0;
    if (seen >= wanted) return middle(first + bucket);
  }
  return middle(bucketCount - 1);
}

/** How many requests took longer. Those in the same bucket are assumed to be spread evenly. */
export function above(counts: LatencyCounts, seconds: number): number {
  const own = bucketOf(seconds);
  let slower = 0;
  for (let bucket = own + 1; bucket < counts.length; bucket += 1) slower += counts[bucket] ?? 0;
  const low = edge(own - 1);
  const part = Math.min(1, Math.max(0, (edge(own) - seconds) / (edge(own) - low)));
  return slower + part * (counts[own] ?? 0);
}

/** Number of counted latencies. */
export function total(counts: LatencyCounts): number {
  let sum = 0;
  for (let bucket = 0; bucket < counts.length; bucket += 1) sum += counts[bucket] ?? 0;
  return sum;
}

/** Counts without any latency, to merge others into. */
export function noLatencies(): number[] {
  return new Array<number>(bucketCount).fill(0);
}

/** Adds counts to `sum`. */
export function merge(sum: number[], counts: LatencyCounts): void {
  for (let bucket = 0; bucket < counts.length; bucket += 1) {
    const count = counts[bucket] ?? 0;
    if (count !== 0) sum[bucket] = (sum[bucket] ?? 0) + count;
  }
}

/** Adds sparse counts to `sum`. Ignores buckets that don't exist, because the counts may come from anywhere. */
export function mergeSparse(sum: number[], { buckets, bucketCounts }: SparseCounts): void {
  for (const [index, bucket] of buckets.entries()) {
    const count = bucketCounts[index] ?? 0;
    if (Number.isInteger(bucket) && bucket >= 0 && bucket < bucketCount && count > 0)
      sum[bucket] = (sum[bucket] ?? 0) + count;
  }
}

/** Leaves out empty buckets. `first`: number of the bucket that `counts` starts with. */
export function toSparse(counts: LatencyCounts, first: number = 0): SparseCounts {
  const buckets: number[] = [];
  const bucketCounts: number[] = [];
  for (let index = 0; index < counts.length; index += 1) {
    const count = counts[index] ?? 0;
    if (count === 0) continue;
    buckets.push(first + index);
    bucketCounts.push(count);
  }
  return { buckets, bucketCounts };
}
