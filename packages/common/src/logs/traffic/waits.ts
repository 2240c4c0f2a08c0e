import { bucketOf, middle, total } from './latency-buckets.js';

/**
 * How long a route's clients waited, with or without an answer: counts by step. There is one for each route and backend,
 * so it is coarser than other latencies. Step 0 ends at 50 ms, and each further one reaches 27 % further.
 */
export type Waits = readonly number[];

const firstBucket = bucketOf(0.05);
const stepBuckets = 6;

/** The step of a latency's bucket. */
export function waitStep(bucket: number): number {
  return Math.max(0, Math.ceil((bucket - firstBucket) / stepBuckets));
}

/** Where a step ends, seconds. */
export function stepSeconds(step: number): number {
  return middle(firstBucket + step * stepBuckets);
}

/** Adds to one count of a list, which grows as needed. */
export function countAt(counts: number[], index: number, count: number = 1): void {
  while (counts.length <= index) counts.push(0);
  counts[index] = (counts[index] ?? 0) + count;
}

/** The step that a part (0 to 1) of the waits didn't exceed. */
export function quantileStep(waits: Waits, part: number): number {
  let left = part * total(waits);
  for (const [step, count] of waits.entries()) {
    left -= count;
    if (left <= 0) return step;
  }
  return waits.length;
}

/** A latency that even a program that has just started shouldn't have, for one that was usual. In seconds. */
export function farSlower(usual: number): number {
  return 3 * usual + 0.5;
}

/** The first step in which a request counts as hung: far beyond a part (0 to 1) of the usual waits. */
export function hungStep(usual: Waits, part: number): number {
  return waitStep(bucketOf(farSlower(stepSeconds(quantileStep(usual, part)))));
}

/** Whether a request with this status shows how long its route takes. A scanner's quick 404s would drown the others. */
export function showsWait(status: number): boolean {
  return status < 400 || status >= 499;
}
