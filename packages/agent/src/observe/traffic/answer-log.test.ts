import t from 'tap';
import { AnswerLog } from './answer-log.js';
import { isPlainPath, PopularPaths } from './popular-paths.js';
import type { LoggedRequest } from './request-of-line.js';
import { Traffic } from './traffic.js';

const start = 1_800_000_000_000;
const request = (part: Partial<LoggedRequest>): LoggedRequest => {
  return { method: 'GET', path: '/', status: 200, seconds: 0.01, isRefused: false, ...part };
};
const period = (backend: string, from: number, to: number) => {
  return { backend, since: start + from * 1000, until: start + to * 1000 };
};

t.test('each backend gets its own requests, also those that were tried again on another', (t) => {
  const log = new AnswerLog((name) => name);
  log.add(request({ backend: 'a:1' }), start);
  log.add(request({ backend: 'a:1, b:1', backendStatus: '502, 200' }), start + 1000);
  log.add(request({ backend: 'b:1', status: 403 }), start + 2000);
  log.add(request({ backend: 'b:1', status: 404, path: '/wp-login.php' }), start + 2000);
  const [all, a, b, none] = log.windows(
    [period('', 0, 3), period('a:1', 0, 3), period('b:1', 2, 3), period('c:1', 0, 3)],
    start + 3000,
  );
  t.match(all, { ms: 3000, requests: 4, errors: 0 });
  t.strictSame(all?.requestsBySecond, [1, 1, 2]);
  t.match(a, { requests: 2, errors: 1 });
  t.match(b, { ms: 1000, requests: 2 });
  t.strictSame(
    b?.routes,
    [{ name: 'GET /', served: 0, refused: 1, failed: 0, status: 403, unusableBySecond: [1] }],
    'no guessed path',
  );
  t.match(none, { requests: 0 });
  t.end();
});

t.test(
  'a request counts when it began, so one that hung under the old version is not blamed on the new one',
  (t) => {
    const log = new AnswerLog((name) => name);
    log.add(request({ status: 504, seconds: 30 }), start + 31_000);
    t.match(log.windows([period('', 20, 40)], start + 40_000), [{ requests: 0 }]);
    t.end();
  },
);

t.test('under heavy traffic, a window is as long as the requests that are still known', (t) => {
  const log = new AnswerLog((name) => name);
  for (let count = 0; count < 300_000; count += 1) log.add(request({}), start + count / 10);
  const [window] = log.windows([period('', 0, 30)], start + 30_000);
  t.match(window, { ms: 13_000, requests: 130_000 });
  t.end();
});

t.test('routes that are no longer used make room for others', (t) => {
  const log = new AnswerLog((name) => name.replace('secret', '***'));
  for (let count = 0; count < 300; count += 1) log.add(request({ path: `/${'a'.repeat(count)}` }), start);
  log.add(request({ path: '/secret' }), start + 400_000);
  t.match(log.windows([period('', 399, 401)], start + 401_000), [{ routes: [{ name: 'GET /***' }] }]);
  t.end();
});

t.test('only paths that five clients got with GET and 2xx are rehearsed', (t) => {
  const paths = new PopularPaths((name) => name.replace('secret', '***'));
  const parts: readonly Partial<LoggedRequest>[] = [
    { path: '/about', host: 'shop.example', backend: '10.0.0.1:8080' },
    { path: '/post', method: 'POST' },
    { path: '/moved', status: 302 },
    { path: '/mine', client: '10.0.0.1' },
    { path: '/secret' },
    { path: '/', host: 'a\r\nb' },
  ];
  for (const part of parts)
    for (let last = 1; last <= 5; last += 1)
      paths.count(request({ client: `10.0.0.${last}`, ...part }), start);
  t.strictSame(paths.list(start), [{ host: 'shop.example', path: '/about', port: 8080 }]);
  t.strictSame(paths.list(start + 25 * 3_600_000), [], 'and only for a day');
  t.end();
});

t.test('paths with a query, an ID or a token are not', (t) => {
  t.same(
    ['/', '/api/v2/items/', '/css/site.css', '/docs/getting-started'].filter((path) => !isPlainPath(path)),
    [],
  );
  const risky = [
    '/a?b=c',
    '/orders/17',
    '/reset/3f9a1c2b7d',
    '/s/qWeRtYuIoPaS',
    '/u/ann@example.org',
    '/../etc',
    '/a%2Fb',
  ];
  t.same(
    [...risky, '/files/3f9a1c2b7d4e.png', '/confirm/abcdefghijklmnopqrstuvwxyz'].filter(isPlainPath),
    [],
  );
  t.end();
});

t.test("a rehearsal's requests are no traffic, whatever a client calls itself", (t) => {
  const traffic = new Traffic(() => start);
  const source = { source: 'access', file: '/x', parser: 'json', traffic: { status: 'status' } } as const;
  traffic.follow([{ service: 'web', logs: [source], metrics: [] }]);
  const line = (members: object) => traffic.line('web', source, JSON.stringify({ status: 200, ...members }));
  line({ client: '127.83.72.1' });
  line({ client: '::ffff:127.83.72.1' });
  line({ client: '10.0.0.1', userAgent: 'Shoal-Rehearsal' });
  t.match(traffic.window('web', start - 1000, start + 1000), { requests: 1 });
  t.end();
});
