import { Registry } from 'prom-client';
import t from 'tap';
import { sampleOf, start } from '../../observe/telemetry/traffic/traffic.test.support.js';
import { TrafficTotals } from '../../observe/telemetry/traffic/traffic-totals.js';
import { addTrafficMetrics } from './traffic-metrics.js';

t.test('traffic is shown as counters and histograms', async (t) => {
  const totals = new TrafficTotals({ now: () => start, isNode: () => true });
  const registry = new Registry();
  addTrafficMetrics(registry, totals);
  const requests = [{ seconds: 0.005 }, { seconds: 0.006 }, { seconds: 100, backend: 'a"\\\n:80' }];
  totals.add('web1', sampleOf(1, start, 'web', requests).traffic);
  const text = await registry.metrics();
  const lines = text.split('\n');
  for (const line of [
    'shoal_traffic_requests_total{node="web1",service="web",status="2xx"} 3',
    'shoal_traffic_requests_total{node="web1",service="web",status="5xx"} 0',
    'shoal_traffic_backend_requests_total{node="web1",backend="a\\"\\\\\\n:80",service="web",status="2xx"} 1',
    '# TYPE shoal_traffic_request_seconds histogram',
    'shoal_traffic_request_seconds_bucket{le="0.0025",service="web"} 0',
    'shoal_traffic_request_seconds_bucket{le="0.005",service="web"} 1',
    'shoal_traffic_request_seconds_bucket{le="30",service="web"} 2',
    'shoal_traffic_request_seconds_bucket{le="+Inf",service="web"} 3',
    'shoal_traffic_request_seconds_count{service="web"} 3',
  ])
    t.ok(lines.includes(line), line);
  const sum = Number(/^shoal_traffic_request_seconds_sum\S+ (.+)$/m.exec(text)?.[1]);
  t.ok(Math.abs(sum - 100) <= 2, `${sum} is within 2 %`);
  t.match(await registry.getMetricsAsJSON(), [{ name: 'shoal_traffic_requests_total', type: 'counter' }]);
});

t.test('calls and connections have metrics of their own, and are no requests', async (t) => {
  const totals = new TrafficTotals({ now: () => start, isNode: () => true });
  const registry = new Registry();
  addTrafficMetrics(registry, totals);
  const calls = [{ call: 'api' }, { call: 'api', failed: true }, { connection: 'cache' }];
  totals.add('web1', sampleOf(1, start, 'web', calls).traffic);
  const lines = (await registry.metrics()).split('\n');
  t.same(
    lines.filter((line) => /^\w+_(total|count)\{/.test(line)),
    [
      'shoal_traffic_calls_total{node="web1",caller="web",service="api",status="2xx"} 1',
      'shoal_traffic_calls_total{node="web1",caller="web",service="api",status="5xx"} 1',
      'shoal_traffic_call_seconds_count{caller="web",service="api"} 2',
      'shoal_traffic_connections_total{node="web1",caller="web",service="cache",result="connected"} 1',
      'shoal_traffic_connections_total{node="web1",caller="web",service="cache",result="failed"} 0',
    ],
  );
});
