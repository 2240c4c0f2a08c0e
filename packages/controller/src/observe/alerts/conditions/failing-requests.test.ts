import t from 'tap';
import type { RecentTraffic } from '../../telemetry/storage.js';
import { nodeNamed, traffic } from '../facts.test.support.js';
import { failingRequests } from './failing-requests.js';

const limits = { errorRate: 0.05, minRequests: 20 };
const nodes = ['lb1', 'web2', 'web3', 'web4'].map((name) => nodeNamed(name));

/** Texts of the conditions. `periods`: traffic of the last 10, 20 and 30 s; by default the same. */
function texts(rows: readonly RecentTraffic[], isActive = false, ...periods: RecentTraffic[][]): string[] {
  const [second = rows, third = second] = periods;
  const facts = { traffic: [rows, second, third], nodes };
  return failingRequests(facts, limits, () => isActive).map(({ text }) => text);
}

t.test('the narrowest cause is named', async (t) => {
  const table: readonly (readonly [string, readonly RecentTraffic[], readonly string[]])[] = [
    ['no traffic', [], []],
    ['exactly 5 %', [traffic('web2 web', 100, 5)], []],
    ['fewer than 20 requests', [traffic('web2 web', 19, 19)], []],
    ['the only node', [traffic('web2 web', 20, 2)], ['Service web: 10 % of requests fail on node web2']],
    [
      'one node of three, although few of all requests fail',
      [traffic('web2 web', 1000, 1), traffic('web3 web', 100, 20), traffic('web4 web', 1000)],
      ['Service web: 20 % of requests fail on node web3'],
    ],
    [
      'two nodes of three',
      [traffic('web2 web', 100, 50), traffic('web3 web', 100, 20), traffic('web4 web', 100)],
      ['Service web: 35 % of requests fail on nodes web2, web3'],
    ],
    [
      'the whole service',
      [traffic('web2 web', 100, 50), traffic('web3 web', 100, 20), traffic('web4 web', 100, 20)],
      ['Service web: 30 % of requests fail'],
    ],
    [
      'the whole service, with few requests on each node',
      [traffic('web2 web', 10, 2), traffic('web3 web', 10, 2), traffic('web4 web', 10)],
      ['Service web: 13 % of requests fail'],
    ],
    [
      'nearly the same everywhere',
      [traffic('web2 web', 1000, 51), traffic('web3 web', 1000, 70), traffic('web4 web', 1000, 49)],
      ['Service web: 6 % of requests fail on nodes web2, web3'],
    ],
    [
      'one backend of three',
      [
        traffic('lb1 lb', 300, 20),
        traffic('lb1 lb 10.0.0.2:80', 100, 20),
        traffic('lb1 lb 10.0.0.3:80', 100),
        traffic('lb1 lb 10.0.0.9:80', 100),
      ],
      ['Service lb: 20 % of requests to backend 10.0.0.2:80 (web2) fail'],
    ],
    [
      'a backend outside of the cluster, with a strange name',
      [
        traffic('lb1 lb', 300, 90),
        traffic('lb1 lb <b>\u001b[2J\r\nx', 100, 90),
        traffic('lb1 lb 10.0.0.3:80', 100),
      ],
      ['Service lb: 90 % of requests to backend <b> [2J x fail'],
    ],
    [
      'backends without a name of their own',
      [traffic('lb1 lb', 200, 90), traffic('lb1 lb other', 100, 90), traffic('lb1 lb 10.0.0.3:80', 100)],
      ['Service lb: 45 % of requests fail on node lb1'],
    ],
    [
      'one load balancer of two, whose backends work for the other',
      [
        traffic('lb1 lb', 100, 100),
        traffic('web2 lb', 1900),
        traffic('lb1 lb 10.0.0.3:80', 50, 50),
        traffic('lb1 lb 10.0.0.4:80', 50, 50),
        traffic('web2 lb 10.0.0.3:80', 1000),
        traffic('web2 lb 10.0.0.4:80', 900),
      ],
      ['Service lb: 100 % of requests fail on node lb1'],
    ],
  ];
  for (const [what, rows, expected] of table) t.strictSame(texts(rows), expected, what);
});

t.test('the shortest period with enough requests decides', async (t) => {
  const fails = ['Service web: 10 % of requests fail on node web2'];
  t.strictSame(texts([traffic('web2 web', 10, 9)], false, [traffic('web2 web', 100, 10)]), fails);
  t.strictSame(texts([traffic('web2 web', 100)], false, [traffic('web2 web', 200, 90)]), [], 'it recovered');
  const rare = [traffic('web2 web', 7, 1)];
  t.strictSame(texts(rare), []);
  t.strictSame(
    texts(rare, true),
    ['Service web: 14 % of requests fail on node web2'],
    'an alert needs fewer requests to continue',
  );
});

t.test('a link that fails is named, also if its caller has no access log', async (t) => {
  const link = (backend: string, by: 'call' | 'connection', errors: number) => [
    [{ node: 'web2', service: 'web', backend, link: by, figures: { requests: 100, errors } }],
  ];
  const found = (links: ReturnType<typeof link>, own: RecentTraffic[] = []) =>
    failingRequests({ traffic: [own], links, nodes }, limits, () => false).map(
      (one) => `${one.text} [${one.nodes}]`,
    );
  t.same(found(link('api', 'call', 5)), []);
  t.same(found(link('api', 'call', 40)), ['Service web: 40 % of calls to api fail [web2]']);
  t.same(found(link('cache', 'connection', 100)), ['Service web: 100 % of connections to cache fail [web2]']);
  t.same(found(link('api', 'call', 40), [traffic('web2 web', 100, 40)]), [
    'Service web: 40 % of calls to api fail [web2]',
  ]);
  t.same(
    found(link('api', 'call', 10), [traffic('web2 web', 100, 90)]),
    ['Service web: 90 % of requests fail on node web2 [web2]'],
    "it explains too few of the caller's errors",
  );
});
