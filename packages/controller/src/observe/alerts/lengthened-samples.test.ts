import { sampleIntervalMetric } from '@shoal/common';
import t from 'tap';
import { silent } from '../telemetry/fixtures.test.support.js';
import { openTraffic, sampleOf, start, times } from '../telemetry/traffic/traffic.test.support.js';
import { Trends } from './trends.js';

t.test('charts, rates and the figures of alerts stay true with a sample every 30 seconds', async (t) => {
  t.teardown(() => undefined);
  const clock = { now: start };
  const traffic = await openTraffic(t, t.testdir(), clock);
  const trends = new Trends({ traffic, minRequests: 20, errorRate: 0.05, logger: silent });
  const requests = [...times(9), { failed: true }];
  // Three nodes take turns. Each answers a request per second.
  for (let turn = 1; turn <= 12; turn += 1) {
    const atMs = start + turn * 10_000;
    clock.now = atMs + 9000;
    const slots = [30_000, 20_000, 10_000].flatMap((ago) => sampleOf(0, atMs - ago, 'web', requests).traffic);
    const sample = { sequence: turn, atMs, values: { [sampleIntervalMetric]: 30 }, traffic: slots };
    await traffic.append(`n${turn % 3}`, 'spool', [sample]);
    if (turn < 9) continue;
    for (const points of [90, 5]) {
      const { groups } = await traffic.query({ by: 'all', since: start, points });
      t.strictSame([...new Set(groups[0]?.points.map(({ perSecond }) => perSecond))], [3]);
    }
    t.strictSame(
      traffic.recent(20_000).map(({ figures }) => figures.perSecond),
      [1, 1, 1],
    );
    t.strictSame(
      traffic.recentErrors([30_000])[0]?.map(({ figures }) => figures.errors),
      [3, 3, 3],
    );
    trends.at(clock.now);
    await trends.idle();
    t.match(trends.at(clock.now).latencies, [{ service: 'web', requests: 90 }]);
  }
  clock.now += 120_000;
  t.strictSame(traffic.recent(20_000), [], 'nodes that have stopped are not waited for');
});
