import { getOrAdd, ShoalError, type StatSeries } from '@shoal/common';
import type { StatQuery } from './storage.js';

/** How many values a result can contain. */
const maxPoints = 500_000;

const hourMs = 3_600_000;

/** A query with its defaults filled in. */
export type ResolvedStatQuery = StatQuery & Required<Pick<StatQuery, 'since' | 'until' | 'points'>>;

/** Fills in the defaults. `now`: ms since the epoch. */
export function resolveStatQuery(query: StatQuery, now: number): ResolvedStatQuery {
  const { until = now, since = until - hourMs, points = 360 } = query;
  return { ...query, since, until, points };
}

/** The mean of `count` samples in one bucket. */
export type StatMean = readonly [node: string, metric: string, at: number, value: number, count: number];

interface Bucket {
  index: number;
  count: number;
  time: number;
  value: number;
}

/**
 * Averages samples into at most `points` per series. Each bucket covers an equal part of [since, until] and
 * contains the mean time and value of its samples.
 */
export class StatBuckets {
  readonly #since: number;
  readonly #until: number;
  readonly #points: number;
  readonly #series = new Map<string, { node: string; metric: string; buckets: Map<number, Bucket> }>();
  #size = 0;

  constructor({ since, until, points }: ResolvedStatQuery) {
    this.#since = since;
    this.#until = until;
    this.#points = points;
  }

  /** Adds a sample, or the mean of `count` samples. */
  add(node: string, metric: string, at: number, value: number, count: number = 1): void {
    if (at < this.#since || at > this.#until) return;
    const width = (this.#until - this.#since) / this.#points;
    const index = width === 0 ? 0 : Math.min(this.#points - 1, Math.floor((at - this.#since) / width));
    const bucket = this.#bucket(node, metric, index);
    bucket.count += count;
    const parts = bucket.count / count;
    // Running means, because sums of byte counters would lose precision.
    bucket.time += (at - bucket.time) / parts;
    bucket.value += (value - bucket.value) / parts;
  }

  #bucket(node: string, metric: string, index: number): Bucket {
    const key = `${node} ${metric}`;
    const series = getOrAdd(this.#series, key, () => ({ node, metric, buckets: new Map() }));
    let bucket = series.buckets.get(index);
    if (bucket === undefined) {
      bucket = { index, count: 0, time: 0, value: 0 };
      series.buckets.set(index, bucket);
      this.#size += 1;
      if (this.#size > maxPoints) {
        throw new ShoalError('stats-too-many-points', `The answer would have more than ${maxPoints} points`, {
          hint: 'Ask for one node, fewer metrics or fewer points.',
        });
      }
    }
    return bucket;
  }

  /** The buckets, for adding them to those of other storages. */
  means(): StatMean[] {
    return [...this.#series.values()].flatMap(({ node, metric, buckets }) =>
      [...buckets.values()].map(({ time, value, count }): StatMean => [node, metric, time, value, count]),
    );
  }

  /** By node, then metric. */
  series(): readonly StatSeries[] {
    return [...this.#series.values()]
      .sort((a, b) => (a.node === b.node ? (a.metric < b.metric ? -1 : 1) : a.node < b.node ? -1 : 1))
      .map(({ node, metric, buckets }) => ({
        node,
        metric,
        points: [...buckets.values()]
          .sort((a, b) => a.index - b.index)
          .map(({ time, value }) => [Math.round(time), value] as const),
      }));
  }
}
