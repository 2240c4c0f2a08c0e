import { bucketCount, bucketOf, noLatencies, quantile } from '@shoal/common/latency-buckets';
import t from 'tap';
import { LatencySum, latencyText, mergedLatencies } from './latency-sum.js';

t.test('histograms are stored as text and added up by joining texts', async (t) => {
  const first = { buckets: [0, 7, 8, bucketCount - 1], bucketCounts: [1, 31, 32, 5_000_000_000_000] };
  const second = { buckets: [7, 100], bucketCounts: [1, 2] };
  const sum = new LatencySum();
  sum.add(latencyText(first) + latencyText(second));
  const counts = noLatencies();
  Object.assign(counts, { 0: 1, 7: 32, 8: 32, 100: 2, [bucketCount - 1]: 5_000_000_000_000 });
  t.strictSame([...Array.from(sum.counts)], counts);
  t.equal(mergedLatencies(latencyText(first) + latencyText(second)), sum.text());
  t.equal(latencyText({ buckets: [], bucketCounts: [] }), '');
  t.equal(mergedLatencies(''), '');
  t.match(latencyText(first), /^[A-Za-z0-9+/]+,$/, 'JSON needs no escapes for it');
});

t.test('damaged histograms do no harm', async (t) => {
  const sum = new LatencySum();
  sum.addSparse({ buckets: [-1, 1.5, bucketCount, 3], bucketCounts: [1, 1, 1] });
  for (const text of ['////////////', 'A', ',,,', 'é€', 'ABA']) sum.add(text);
  t.equal(sum.counts.length, bucketCount);
});

t.test('a percentile of several nodes is that of all their requests', async (t) => {
  const nodes = [0.002, 0.05, 1.3].map((middle) =>
    Array.from({ length: 1000 }, (_, index) => middle * (0.5 + index / 1000)),
  );
  const texts = nodes.map((latencies) => {
    const buckets = latencies.map(bucketOf);
    return buckets.map((bucket) => latencyText({ buckets: [bucket], bucketCounts: [1] })).join('');
  });
  const sum = new LatencySum();
  sum.add(texts.join(''));
  const sorted = nodes.flat().sort((a, b) => a - b);
  for (const part of [0.5, 0.95, 0.99]) {
    const exact = sorted[Math.ceil(part * sorted.length) - 1] ?? 0;
    const found = sum.quantile(part) ?? 0;
    t.ok(Math.abs(found / exact - 1) <= 0.02, `${part}: ${found} for ${exact}`);
  }
  t.equal(quantile(sum.counts, 0.5), sum.quantile(0.5));
});
