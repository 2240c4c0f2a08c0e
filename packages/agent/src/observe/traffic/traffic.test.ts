import type { LogSource } from '@shoal/common';
import { bucketOf } from '@shoal/common/latency-buckets';
import t from 'tap';
import { requestOfLine } from './request-of-line.js';
import { Traffic } from './traffic.js';

t.test('requests are recognized in lines of each format', (t) => {
  const nginx = '{"time":"2026-11-21T08:00:00.5+00:00","status":502,"request_time":"0.012"}';
  const at = Date.UTC(2026, 10, 21, 8, 0, 0, 500);
  const fields = { status: 'status', seconds: 'request_time' };
  const isRefused = false;
  t.match(requestOfLine('json', nginx, fields, at), { at, status: 502, seconds: 0.012, isRefused });
  const nested = '{"response":{"status":"200"},"took":null}';
  const path = { status: 'response.status', seconds: 'took' };
  const sparse = { at: undefined, status: 200, seconds: undefined, isRefused };
  t.match(requestOfLine('json', nested, path, at), sparse);
  const combined = '203.0.113.9 - - [21/Nov/2026:10:00:00 +0200] "GET / HTTP/1.1" 503 1 "-" "curl"';
  t.match(requestOfLine('combined', combined, { status: 'status' }, at), {
    at: Date.UTC(2026, 10, 21, 8),
    status: 503,
  });
  const krakend = '[GIN] 2026/11/20 - 18:32:43 | 200 | 3ms | 203.0.113.9 | GET "/a?b=1"';
  t.match(requestOfLine('krakend', krakend, { status: 'status', seconds: 'seconds' }, at), {
    seconds: 0.003,
    path: '/a?b=1',
    client: '203.0.113.9',
    backend: undefined,
  });
  for (const line of ['', 'x', '[]', 'null', '{"status":"up"}', '{"status":0}', '{"status":1e9}', '{"a":{}}'])
    t.equal(requestOfLine('json', line, fields, at), undefined, line);
  t.end();
});

const source: LogSource = {
  source: 'access',
  file: '/x',
  parser: 'json',
  traffic: { status: 'status', seconds: 'took' },
};

function lineAt(ms: number, status: number, took?: number): string {
  return JSON.stringify({ time: new Date(ms).toISOString(), status, took });
}

t.test('a maintenance page is a request, but no error', (t) => {
  const now = Date.UTC(2026, 10, 21);
  const traffic = new Traffic(() => now);
  const log = { ...source, traffic: { status: 'status', refused: 'refused' } };
  traffic.follow([{ service: 'edge', logs: [log], metrics: [] }]);
  for (const refused of ['maintenance', 'maintenance', ''])
    traffic.line('edge', log, JSON.stringify({ status: 503, refused }));
  t.match(traffic.window('edge', now, now + 1000), { requests: 3, errors: 1, refused: 0 });
  t.end();
});

t.test('requests are counted per second for five minutes', (t) => {
  const start = Date.UTC(2026, 10, 21);
  let now = start;
  const traffic = new Traffic(() => now);
  traffic.follow([
    { service: 'web', logs: [source], metrics: [] },
    { service: 'db', logs: [{ source: 'log', file: '/y' }], metrics: [] },
  ]);
  t.equal(traffic.window('db', start, start + 1), undefined, 'its requests are unknown');
  t.match(traffic.window('web', start, start + 1000), { requests: 0, errors: 0 });
  for (let second = 0; second < 600; second += 1) {
    now = start + second * 1000;
    for (let i = 0; i < 10; i += 1) traffic.line('web', source, lineAt(now + i, i === 0 ? 500 : 200, 0.01));
  }
  t.match(traffic.window('web', now - 59_000, now + 1000), { requests: 600, errors: 60, ms: 60_000 });
  t.match(traffic.window('web', 0, now + 1000), { requests: 3000 }, 'no more than five minutes are kept');
  t.equal(traffic.lastSeen('web'), now);
  const later = now + 5000;
  now = later;
  traffic.line('web', source, lineAt(later - 3000, 200, 0.01));
  traffic.line('web', source, lineAt(later - 400_000, 200, 0.01));
  traffic.line('web', source, lineAt(later + 60_000, 200, 0.01));
  traffic.line('web', source, 'no request');
  traffic.line('db', { source: 'log', file: '/y' }, lineAt(later, 200));
  t.match(traffic.window('web', later - 4000, later), { requests: 1 }, 'late lines count where they belong');
  t.equal(traffic.lastSeen('web'), later, 'but it was seen now');
  traffic.follow([{ service: 'web', logs: [source], metrics: [] }]);
  t.match(
    traffic.window('web', later - 4000, later),
    { requests: 1 },
    'services that continue keep their figures',
  );
  traffic.follow([]);
  t.equal(traffic.window('web', later - 4000, later), undefined);
  t.end();
});

t.test('requests that the lease’s limit rejected are counted separately if a log contains them', (t) => {
  const start = Date.UTC(2026, 10, 21);
  let now = start;
  const traffic = new Traffic(() => now);
  const telling = { ...source, traffic: { status: 'status', refused: 'refused' } };
  traffic.follow([
    { service: 'lb', logs: [telling], metrics: [] },
    { service: 'web', logs: [source], metrics: [] },
  ]);
  t.equal(traffic.metrics(10_000)['service.lb.refused_per_s'], 0);
  const line = (status: number, refused: unknown): string =>
    JSON.stringify({ time: new Date(start).toISOString(), status, refused });
  for (let i = 0; i < 20; i += 1) traffic.line('lb', telling, line(429, 'limit'));
  for (const other of ['', '-', true, undefined]) traffic.line('lb', telling, line(429, other));
  traffic.line('web', source, line(429, 'limit'));
  now = start + 3000;
  const metrics = traffic.metrics(10_000);
  t.match(metrics, {
    'service.lb.refused_per_s': 2,
    'service.lb.requests_per_s': 2.4,
    'service.lb.error_rate': 0,
  });
  t.notOk('service.web.refused_per_s' in metrics, 'its source reports none');
  t.equal(traffic.refused, 20, 'since the start');
  t.end();
});

t.test('samples contain rate, errors and latency of their interval', (t) => {
  const start = Date.UTC(2026, 10, 21);
  let now = start;
  const traffic = new Traffic(() => now);
  traffic.follow([{ service: 'web', logs: [source], metrics: [] }]);
  t.strictSame(traffic.metrics(10_000), { 'service.web.requests_per_s': 0 });
  for (let i = 0; i < 100; i += 1) traffic.line('web', source, lineAt(start, i < 5 ? 503 : 200, 0.01));
  now = start + 3000;
  const { 'service.web.latency_p95_s': p95 = 0, ...rest } = traffic.metrics(10_000);
  t.equal(rest['service.web.latency_p99_s'], p95);
  t.match(rest, { 'service.web.requests_per_s': 10, 'service.web.error_rate': 0.05 });
  t.ok(p95 > 0.009 && p95 < 0.011);
  t.end();
});

/** Waiting requests as `service grouping name`, with their numbers. */
function taken(traffic: Traffic): Record<string, readonly number[]> {
  const rows = traffic.unsent
    .take()
    .flatMap(({ v, t: start, c }) =>
      c.map(
        ([by, name, requests, errors]) => [`${start} ${v} ${by} ${name}`.trim(), [requests, errors]] as const,
      ),
    );
  return Object.fromEntries(rows);
}

const start = Date.UTC(2026, 10, 21);

/** A log in the format of the built-in blueprints. */
function accessLine(members: object, at: number = start): string {
  return JSON.stringify({
    time: new Date(at).toISOString(),
    path: '/orders/1?x=2',
    status: '200',
    took: '0.010',
    client: '203.0.113.9',
    upstream: '10.0.0.1:80',
    upstreamStatus: '200',
    ...members,
  });
}

t.test('a request counts for its service, route, backends and network of clients', (t) => {
  const traffic = new Traffic(
    () => start,
    (name) => name.replace('hidden', '***'),
  );
  traffic.follow([{ service: 'web', logs: [source], metrics: [] }]);
  for (let id = 0; id < 3; id += 1) traffic.line('web', source, accessLine({ path: `/orders/${id}` }));
  const again = { upstream: '10.0.0.2:80, 10.0.0.1:80', upstreamStatus: '502, 200', path: '/hidden' };
  traffic.line('web', source, accessLine(again));
  traffic.line('web', source, '{"status":500}');
  const [slot] = traffic.unsent.take();
  t.strictSame(slot?.c[0], ['all', '', 5, 1, 0, [bucketOf(0.01)], [4], [0, 4, 0, 0]]);
  traffic.line('web', source, accessLine(again));
  t.strictSame(taken(traffic), {
    [`${start} web all`]: [1, 0],
    [`${start} web route /***`]: [1, 0],
    [`${start} web backend 10.0.0.2:80`]: [1, 1],
    [`${start} web backend 10.0.0.1:80`]: [1, 0],
    [`${start} web client 203.0.113.0/24`]: [1, 0],
  });
  t.ok(traffic.unsent.isEmpty, 'each request is taken once');
  t.end();
});

t.test('requests count for the ten seconds in which they were answered', (t) => {
  let now = start + 25_000;
  const traffic = new Traffic(() => now);
  traffic.follow([{ service: 'web', logs: [source], metrics: [] }]);
  const count = (at: number) =>
    traffic.line('web', source, JSON.stringify({ time: new Date(at), status: 200 }));
  for (const at of [0, 9999, 10_000, 25_000, 25_001, -86_400_000]) count(start + at);
  traffic.line('web', source, '{"status":200}', start + 11_000);
  t.strictSame(taken(traffic), {
    [`${start} web all`]: [2, 0],
    [`${start + 10_000} web all`]: [2, 0],
    [`${start + 20_000} web all`]: [2, 0],
    [`${start - 86_400_000} web all`]: [1, 0],
  });
  // The clock was an hour ahead, and is set back.
  count(start + 3_600_000);
  t.strictSame(taken(traffic), { [`${start + 20_000} web all`]: [1, 0] });
  now += 3_600_000;
  for (let second = 0; second < 300; second += 1) count(now - second * 1000);
  now -= 3_600_000;
  for (let second = 0; second < 10; second += 1) count(now - second * 1000);
  t.match(traffic.window('web', now - 60_000, now + 1000), { requests: 10 }, 'seconds are counted again');
  t.end();
});

t.test('many old requests wait for a sample in limited memory', (t) => {
  const traffic = new Traffic(() => start);
  traffic.follow([{ service: 'web', logs: [source], metrics: [] }]);
  for (let slot = 0; slot < 3000; slot += 1)
    traffic.line('web', source, accessLine({}, start - slot * 10_000));
  t.ok(traffic.unsent.isFull);
  traffic.unsent.dropOldest();
  t.notOk(traffic.unsent.isFull);
  const slots = traffic.unsent.take();
  t.equal(slots.length, 500, 'the newest');
  t.ok(slots.every(({ t: at }) => at > start - 5_000_000));
  t.end();
});

t.test("requests are counted by their status class, and backends by their own answer's", (t) => {
  const traffic = new Traffic(() => start);
  traffic.follow([{ service: 'web', logs: [source], metrics: [] }]);
  for (const status of [101, 200, 299, 304, 404, 499, 503])
    traffic.line('web', source, JSON.stringify({ status }));
  traffic.line(
    'web',
    source,
    '{"status":200,"upstream":"a:80, b:80, c:80","upstreamStatus":"404, 000, 200"}',
  );
  t.strictSame(
    traffic.unsent
      .take()[0]
      ?.c.map(([, name, requests, errors, , , , classes]) => [name, requests, errors, classes]),
    [
      ['', 8, 1, [1, 3, 1, 2]],
      ['a:80', 1, 0, [0, 0, 0, 1]],
      ['b:80', 1, 0, [0, 0, 0, 0]],
      ['c:80', 1, 0, [0, 1, 0, 0]],
    ],
  );
  t.end();
});

t.test('bad lines neither fail nor grow', (t) => {
  const traffic = new Traffic(() => start);
  traffic.follow([{ service: 'web', logs: [source], metrics: [] }]);
  const binary = Buffer.from(Array.from({ length: 2000 }, (_, index) => index % 256)).toString();
  const long = 'x'.repeat(1_000_000);
  for (const line of [binary, long, accessLine({}).slice(0, 50), '{"status":{}}'])
    traffic.line('web', source, line);
  t.ok(traffic.unsent.isEmpty);
  for (const value of [binary, long, 7, null, {}, ['/a'], '<img src=x onerror=alert(1)>']) {
    const members = { path: value, client: value, upstream: value, upstreamStatus: value, took: value };
    traffic.line('web', source, accessLine(members));
  }
  const slots = traffic.unsent.take();
  t.equal(slots[0]?.c[0]?.[2], 7);
  t.ok(JSON.stringify(slots).length < 3000);
  t.end();
});

t.test('a service is failing while more than 5 % of at least 20 requests fail', (t) => {
  let now = start;
  const traffic = new Traffic(() => now);
  traffic.follow([{ service: 'web', logs: [source], metrics: [] }]);
  const count = (requests: number, status: number) => {
    for (let i = 0; i < requests; i += 1) traffic.line('web', source, JSON.stringify({ status }));
  };
  count(19, 500);
  t.notOk(traffic.isFailing);
  count(1, 200);
  t.ok(traffic.isFailing);
  count(360, 200);
  t.notOk(traffic.isFailing);
  count(2, 500);
  t.ok(traffic.isFailing);
  now += 5000;
  t.notOk(traffic.isFailing);
  t.end();
});
