import type { ServiceView, TrafficFigures } from '@shoal/common';
import t from 'tap';
import { palette } from './text.js';
import {
  errorText,
  rateText,
  serviceTable,
  serviceText,
  trafficPeriodText,
  trafficTable,
} from './traffic.js';

const paint = palette({});
const figures: TrafficFigures = {
  requests: 600,
  perSecond: 10,
  errors: 60,
  errorRate: 0.1,
  refused: 0,
  p50: 0.0123,
  p95: 1.234,
  p99: null,
};

t.test('figures are short', async (t) => {
  t.strictSame([0, 0.123, 12.34, 1234.5].map(rateText), ['0', '0.12', '12.3', '1235']);
  t.strictSame(
    [null, 0, 0.0001, 0.0249].map((errorRate) => errorText({ errorRate }, paint)),
    ['-', '0%', '<0.1%', '2.5%'],
  );
});

t.test('text from log files cannot control the terminal', async (t) => {
  const group = { name: '/\u001b[2J', total: figures, points: [] };
  const table = trafficTable([group], 'route', paint);
  t.match(table, /^ROUTE +REQUESTS +NOW\/S +AVERAGE\/S +3XX +4XX +ERRORS/);
  t.match(table, /\/\\x1b\[2J +600 +\? +10 +\? +\? +10% +12 ms +1\.23 s +-\n$/);
});

t.test('links have a caller and a service, and connections no status or latency', async (t) => {
  const link = { name: 'shop>api', caller: 'shop', service: 'api', total: figures, points: [] };
  t.match(trafficTable([link], 'call', paint), /^CALLER +SERVICE +CALLS .* P99\nshop +api +600 .* 12 ms/);
  t.match(
    trafficTable([link], 'connection', paint),
    /^CALLER +SERVICE +CONNECTIONS +NOW\/S +AVERAGE\/S +ERRORS\nshop +api +600 +\? +10 +10%\n$/,
  );
});

t.test('the current rate is shown beside the average, whose period is named', async (t) => {
  const group = { name: 'web', total: figures, points: [], currentPerSecond: 5000 };
  t.match(trafficTable([group], 'service', paint), /\nweb +600 +5000 +10 /);
  const since = new Date(2026, 2, 1, 14).getTime();
  t.match(trafficPeriodText({ since, until: since + 900_000 }), '2026-03-01 14:00:00 to 2026-03-01 14:15:00');
});

t.test('status classes are shares of all requests, and unknown ones are not shown as 0', async (t) => {
  const shares = (part: Partial<TrafficFigures>) =>
    trafficTable([{ name: 'web', total: { ...figures, ...part }, points: [] }], 'service', paint)
      .split('\n')[1]
      ?.split(/ +/)
      .slice(4, 6);
  t.strictSame(shares({ statuses: { '2xx': 390, '3xx': 0, '4xx': 150 } }), ['0%', '25%']);
  t.strictSame(shares({ statuses: { '2xx': 0, '3xx': 1, '4xx': 2 } }), ['30%', '60%'], 'partly known');
  t.strictSame(shares({}), ['?', '?']);
  t.strictSame(shares({ errors: 600 }), ['0%', '0%']);
  t.strictSame(shares({ requests: 0, errors: 0 }), ['-', '-']);
});

t.test('a service shows its problems first', async (t) => {
  const service: ServiceView = {
    name: 'web',
    blueprint: 'nginx@1.1.0',
    verdict: 'warning',
    members: { offline: 1, serving: 2 },
    serving: { healthy: 2 },
    hasTraffic: true,
    traffic: figures,
    notices: [
      {
        code: 'service-members-failing',
        severity: 'warning',
        subject: { kind: 'service', name: 'web' },
        text: "web: 1 of 3 nodes don't serve it",
        at: null,
        actions: [],
      },
    ],
    nodes: [
      {
        node: 'n1',
        site: 's',
        state: 'offline',
        health: 'failing',
        reason: 'gone',
        since: null,
        traffic: figures,
      },
    ],
    backends: [],
  };
  const table = serviceTable([service], paint);
  t.match(table, /web +2\/3 +10 +10% +1\.23 s +1 offline\nwarning {2}web: 1 of 3/);
  const text = serviceText(service, paint);
  t.ok(text.indexOf('warning') < text.indexOf('NODE'));
  t.notMatch(text, 'BACKEND');
  t.notMatch(serviceText({ ...service, hasTraffic: false }, paint), 'REQUESTS/S', 'without an access log');

  const short = { ...service, count: 2, members: { serving: 1 }, notices: [] };
  t.match(serviceTable([short], paint), /web +1\/2 .* 1 without a node\n/, 'a count that lacks nodes');
  t.match(serviceText(short, paint), 'count 2, 1 without a node');
  t.match(serviceTable([{ ...short, members: { serving: 3 } }], paint), /web +3\/3 .* -\n/, 'during a move');
});
