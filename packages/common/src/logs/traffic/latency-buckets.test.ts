import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import {
  above,
  bucketCount,
  bucketOf,
  merge,
  mergeSparse,
  noLatencies,
  quantile,
  toSparse,
  total,
} from './latency-buckets.js';

function counted(latencies: readonly number[]): number[] {
  const counts = noLatencies();
  for (const seconds of latencies) {
    const bucket = bucketOf(seconds);
    counts[bucket] = (counts[bucket] ?? 0) + 1;
  }
  return counts;
}

/** The latency that this part of all requests didn't exceed. */
function exact(latencies: readonly number[], part: number): number {
  const sorted = latencies.toSorted((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(part * sorted.length) - 1)] ?? Number.NaN;
}

const parts = [0, 0.01, 0.5, 0.9, 0.95, 0.99, 0.999, 1];

t.test('percentiles over several nodes are within 2 % of those from all latencies', (t) => {
  const random = seededRandom(13);
  const ranges: readonly (readonly [number, number])[] = [
    [0.000_1, 600],
    [0.000_1, 0.001],
    [0.002, 0.05],
    [1, 30],
    [0.25, 0.25],
  ];
  let worst = 0;
  for (let round = 0; round < 300; round += 1) {
    const nodes = Array.from({ length: 1 + Math.floor(random() * 4) }, () => {
      const [low, high] = ranges[Math.floor(random() * ranges.length)] ?? [1, 1];
      const count = 1 + Math.floor(random() * 300);
      const latencies = Array.from({ length: count }, () => low * (high / low) ** random());
      // Access logs often have whole milliseconds.
      return random() < 0.5 ? latencies : latencies.map((seconds) => Math.ceil(seconds * 1000) / 1000);
    });
    const sum = noLatencies();
    for (const [index, latencies] of nodes.entries()) {
      if (index % 2 === 0) merge(sum, counted(latencies));
      else mergeSparse(sum, toSparse(counted(latencies)));
    }
    const all = nodes.flat();
    for (const part of parts) {
      const wanted = exact(all, part);
      worst = Math.max(worst, Math.abs((quantile(sum, part) ?? Number.NaN) / wanted - 1));
    }
    if (total(sum) !== all.length) t.fail(`${total(sum)} of ${all.length} counted`);
  }
  t.ok(worst <= 0.02, `${worst}`);
  t.ok(worst > 0.015, 'the test reaches the edges of buckets');
  t.end();
});

t.test('latencies of any size are counted', (t) => {
  t.equal(quantile(noLatencies(), 0.5), undefined);
  t.equal(quantile(counted([0, 0.000_01]), 0.5), 0.000_1);
  t.equal(bucketOf(Number.NaN), 0);
  t.equal(bucketOf(600) < bucketCount - 1, true);
  t.equal(bucketOf(Number.POSITIVE_INFINITY), bucketCount - 1);
  t.equal(above(counted([0, 0.0001, 1e9, Number.POSITIVE_INFINITY]), 1), 2);
  const spread = Array.from({ length: 1000 }, (_, i) => 0.001 * 1.01 ** i);
  const slower = spread.filter((seconds) => seconds > 0.1).length;
  t.ok(Math.abs(above(counted(spread), 0.1) - slower) <= 4);
  t.end();
});

t.test('sparse counts contain each bucket that is used', (t) => {
  const counts = counted([0.01, 0.01, 3]);
  const buckets = [bucketOf(0.01), bucketOf(3)];
  t.strictSame(toSparse(counts), { buckets, bucketCounts: [2, 1] });
  t.strictSame(toSparse([0, 4, 0, 1], 7), { buckets: [8, 10], bucketCounts: [4, 1] });
  const sum = noLatencies();
  mergeSparse(sum, { buckets: [-1, 0.5, 1e9, Number.NaN, 3, 4], bucketCounts: [1, 1, 1, 1, 2] });
  t.equal(sum.length, bucketCount);
  t.equal(total(sum), 2, 'buckets that do not exist are ignored');
  t.end();
});
