import t from 'tap';
import { parseGoDuration } from './krakend.js';
import { parseLine } from './parse-line.js';

const readAt = Date.UTC(2026, 10, 22, 9);

t.test('lines are parsed by their source’s parser; others stay unchanged', (t) => {
  const combined =
    '203.0.113.9 - bob [21/Nov/2026:10:00:00 +0200] "GET /a?b=\\"c\\" HTTP/1.1" 502 157 "-" "curl/8.5.0"';
  t.strictSame(parseLine('combined', combined, readAt), {
    at: Date.UTC(2026, 10, 21, 8),
    fields: {
      client: '203.0.113.9',
      user: 'bob',
      method: 'GET',
      path: '/a?b=\\"c\\"',
      protocol: 'HTTP/1.1',
      status: '502',
      bytes: '157',
      agent: 'curl/8.5.0',
    },
  });
  const error =
    '2026/11/21 08:56:40 [error] 12#12: *3 connect() failed, client: 127.0.0.1, server: _, request: "GET / HTTP/1.1", upstream: "http://127.0.0.1:9/"';
  t.strictSame(parseLine('nginx-error', error, readAt), {
    at: new Date(2026, 10, 21, 8, 56, 40).getTime(),
    fields: {
      level: 'error',
      pid: '12',
      connection: '3',
      client: '127.0.0.1',
      request: 'GET / HTTP/1.1',
      upstream: 'http://127.0.0.1:9/',
    },
  });
  const json =
    '{"time":"2026-11-21T08:00:00.5Z","level":50,"req":{"path":"/x"},"ok":true,"tags":[1],"none":null}';
  t.strictSame(parseLine('json', json, readAt), {
    at: Date.UTC(2026, 10, 21, 8, 0, 0, 500),
    fields: { level: 'error', 'req.path': '/x', ok: 'true' },
  });
  t.equal(parseLine('json', '{"msec":"1795248000.123"}', readAt).at, 1_795_248_000_123);
  t.strictSame(
    parseLine('json', '{"time":"2099-01-01T00:00:00Z"}', readAt),
    { fields: {} },
    'no time in the future',
  );
  for (const parser of ['plain', 'json', 'combined', 'nginx-error', 'krakend'] as const) {
    for (const line of ['', 'garbage', '[]', '{"a":', 'null', '\0'.repeat(100)]) {
      t.strictSame(parseLine(parser, line, readAt), { fields: {} });
    }
  }
  t.end();
});

// The access lines were printed by Gin 1.12.0, the one in KrakenD 2.13.
t.test('KrakenD’s access lines and its own messages become fields', (t) => {
  const at = (second: number) => new Date(2026, 10, 20, 18, 32, second).getTime();
  const table: readonly (readonly [string, object])[] = [
    [
      '[GIN] 2026/11/20 - 18:32:43 | 200 | 13.851µs |       127.0.0.1 | GET      "/a"',
      {
        at: at(43),
        fields: { method: 'GET', path: '/a', status: '200', seconds: '0.000013851', client: '127.0.0.1' },
      },
    ],
    [
      '[GIN] 2026/11/20 - 18:32:43 | 502 |   3.18ms |             ::1 | POST     "/slow?x=1&y=%22a%22"',
      { fields: { method: 'POST', path: '/slow?x=1&y=%22a%22', status: '502', seconds: '0.00318' } },
    ],
    [
      '[GIN] 2026/11/20 - 18:32:44 | 404 |     90ns |       127.0.0.1 | GET      "/none\\"\\né\\x00x"',
      { fields: { path: '/none"\né\\x00x', seconds: '9e-8' } },
    ],
    [
      '[GIN] 2026/11/20 - 18:32:44 |\u001b[97;42m 200 \u001b[0m|     1.05s |       127.0.0.1 |\u001b[97;44m GET     \u001b[0m "/q"',
      { at: at(44), fields: { method: 'GET', status: '200', seconds: '1.05', path: '/q' } },
    ],
    [
      '2026/11/20 18:32:45 KRAKEND ERROR: [ENDPOINT: /hello] invalid status code',
      {
        at: at(45),
        fields: { level: 'error', component: 'ENDPOINT: /hello', message: 'invalid status code' },
      },
    ],
    [
      '2026/11/20 18:32:45.250 KRAKEND INFO: Starting the KrakenD instance',
      { at: at(45) + 250, fields: { level: 'info', message: 'Starting the KrakenD instance' } },
    ],
    [
      '[KRAKEND] 2026/11/20 - 18:32:45.250 \u001b[33m▶ WARNING\u001b[0m [SERVICE: Gin] careful',
      { at: at(45) + 250, fields: { level: 'warning', component: 'SERVICE: Gin', message: 'careful' } },
    ],
    ['Error #01: invalid status code', { fields: {} }],
  ];
  for (const [line, expected] of table) t.match(parseLine('krakend', line, readAt), expected, line);
  t.strictSame(['1m10s', '2h0m0s', '0s', '5', 'x1s', ''].map(parseGoDuration), [
    70,
    7200,
    0,
    undefined,
    undefined,
    undefined,
  ]);
  t.end();
});
