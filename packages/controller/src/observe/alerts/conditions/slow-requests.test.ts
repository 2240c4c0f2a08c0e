import t from 'tap';
import type { RecentTraffic } from '../../telemetry/storage.js';
import type { ServiceLatency } from '../facts.js';
import { nodeNamed, traffic } from '../facts.test.support.js';
import { slowRequests } from './slow-requests.js';

const limits = { latencyFactor: 3, latencyFloorMs: 250, minRequests: 20 };
const nodes = ['web2', 'web3'].map((name) => nodeNamed(name));

function texts(latency: Partial<ServiceLatency>, rows: RecentTraffic[] = [], usual?: number): string[] {
  const latencies = [{ service: 'web', requests: 100, p95: 1, usual: 0.1, ...latency }];
  return slowRequests({ latencies, recentOf: () => rows, nodes }, limits, () => usual).map(
    ({ text }) => text,
  );
}

t.test('a latency far above the usual one is reported', async (t) => {
  t.strictSame(texts({}), ['Service web is slow: latency (p95) 1 s, usually 100 ms']);
  const fine: readonly (readonly [string, Partial<ServiceLatency>])[] = [
    ['three times the usual one', { p95: 0.3 }],
    ['noise of a fast service', { p95: 0.25, usual: 0.01 }],
    ['few requests', { requests: 19 }],
    ['latency is unknown', { p95: null }],
    ['a new service', { usual: null }],
  ];
  for (const [what, latency] of fine) t.strictSame(texts(latency), [], what);
});

t.test('nodes and backends that are slow while others are not are named', async (t) => {
  const where = (...rows: RecentTraffic[]) => /is slow(.*):/.exec(texts({}, rows)[0] ?? '')?.[1];
  t.equal(where(traffic('web2 web', 9, 0, 2), traffic('web3 web', 9, 0, 0.1)), ' at web2');
  t.equal(where(traffic('web2 web', 9, 0, 2), traffic('web3 web', 9, 0, 2)), '');
  t.equal(
    where(
      traffic('web2 web', 9, 0, 2),
      traffic('web2 web 10.0.0.3:80', 9, 0, 2),
      traffic('web2 web 10.1.1.1:80', 9, 0, 0.1),
    ),
    ' at 10.0.0.3:80 (web3)',
  );
});

t.test('during an alert, the usual latency is the one before it', async (t) => {
  t.strictSame(texts({ usual: 1 }), []);
  t.strictSame(texts({ usual: 1 }, [], 0.2), ['Service web is slow: latency (p95) 1 s, usually 200 ms']);
});
