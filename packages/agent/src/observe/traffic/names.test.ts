import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import { backendsOfRequest } from './backends-of-request.js';
import { cleanName, longestName } from './clean-name.js';
import { clientNetwork } from './client-network.js';
import { FrequentNames, otherNames } from './frequent-names.js';
import { routeOfPath } from './route-of-path.js';

t.test('paths that differ only in IDs have one route', (t) => {
  const table: readonly (readonly [string, string | undefined])[] = [
    ['/', '/'],
    ['/orders?id=5&token=x', '/orders'],
    ['/orders/42', '/orders/{id}'],
    ['/orders/42/items/7?x=/8', '/orders/{id}/items/{id}'],
    ['/users/6ba7b810-9dad-11d1-80b4-00c04fd430c8', '/users/{id}'],
    ['/commits/3f2a9c1b', '/commits/{id}'],
    ['/objects/507f1f77bcf86cd799439011.json', '/objects/{id}.json'],
    ['/orders/ORD-2026-00123', '/orders/{id}'],
    ['/files/V1StGXR8_Z5jdHi6B-myT', '/files/{id}'],
    ['/customers/cus_NffrFeUfNV2Hib', '/customers/{id}'],
    ['/people/bob@example.com/photo', '/people/{id}/photo'],
    ['/report/2026-11-21', '/report/{id}'],
    ['/cart;jsessionid=0123456789ABCDEF', '/cart'],
    ['/api/v2/Users', '/api/v2/Users'],
    ['/api/1.0/oauth2/getCustomerOrdersV2', '/api/1.0/oauth2/getCustomerOrdersV2'],
    ['/caf%C3%A9/%E6%97%A5%E6%9C%AC', '/caf%C3%A9/%E6%97%A5%E6%9C%AC'],
    ['/assets/main.3f2a9c1b.js', '/assets/{file}'],
    ['/shop/12/img/logo.PNG', '/shop/{id}/img/{file}'],
    ['/favicon.ico', '/{file}'],
    ['https://example.com/orders/42', '/orders/{id}'],
    ['*', '*'],
    ['', undefined],
    ['-', undefined],
  ];
  for (const [path, route] of table) t.equal(routeOfPath(path), route, path);
  t.end();
});

t.test('names from logs are short, and without control characters', (t) => {
  const names = new FrequentNames(10);
  const named = (path: string): string => names.count(routeOfPath(path) ?? '');
  t.equal(named('/a\u0000b\u001b[31m\u202ec\r\n'), '/ab[31mc');
  t.equal(named('/ab[31mc'), '/ab[31mc');
  t.equal(named('/<script>alert("x")</script>'), '/<script>alert("x")</script>', 'text stays text');
  t.equal(named(`/${'a'.repeat(1e6)}`).length, longestName);
  t.equal(named(`/${'1/'.repeat(1e5)}`).length, longestName);
  t.equal(cleanName(`${'a'.repeat(longestName - 1)}\u{1f600}`), 'a'.repeat(longestName - 1));
  t.equal(cleanName('a\ud800b'), 'ab');
  t.end();
});

t.test('clients are grouped by network', (t) => {
  const table: readonly (readonly [string, string | undefined])[] = [
    ['203.0.113.9', '203.0.113.0/24'],
    ['::ffff:203.0.113.9', '203.0.113.0/24'],
    ['2001:db8:12:34::1', '2001:db8:12::/48'],
    ['2001:0DB8::1', '2001:db8::/48'],
    ['::1', '::/48'],
    ['::2:3:4:5:6:7:8', '0:2:3::/48'],
    ['203.0.113', undefined],
    ['unix:', undefined],
    ['<b>', undefined],
    ['', undefined],
  ];
  for (const [client, network] of table) t.equal(clientNetwork(client), network, client);
  t.end();
});

t.test('each backend that was tried is counted, and the earlier ones failed', (t) => {
  const calls = (backend: string | undefined, backendStatus: string | undefined, status = 200) =>
    backendsOfRequest({ backend, backendStatus, status }).map((call) => [call.backend, call.status >= 500]);
  t.strictSame(calls('10.0.0.1:80', '200'), [['10.0.0.1:80', false]]);
  t.strictSame(calls('10.0.0.1:80, 10.0.0.2:80', '502, 200'), [
    ['10.0.0.1:80', true],
    ['10.0.0.2:80', false],
  ]);
  t.strictSame(
    calls('a:80, b:80, c:80', undefined, 504).map(([, isError]) => isError),
    [true, true, true],
    'without their own status, the last one has that of the request',
  );
  t.strictSame(calls('a:80 : unix:/run/app.sock', '200 : 503', 503), [
    ['a:80', false],
    ['unix:/run/app.sock', true],
  ]);
  t.strictSame(calls('a:80, backends', '502, 502', 502), [['a:80', true]], 'no other one was available');
  t.strictSame(calls('2001:db8::1:80', undefined), [['[2001:db8::1]:80', false]]);
  t.strictSame(calls('[::1]:80', '-', 499), [['[::1]:80', false]]);
  for (const none of [undefined, '', '-', '-:-', '<NOSRV>', 'backends']) t.strictSame(calls(none, '-'), []);
  t.ok(calls('a:80, '.repeat(1e5), '500, '.repeat(1e5)).length <= 20);
  t.end();
});

t.test('frequent names keep their places among 100,000 different ones', (t) => {
  const random = seededRandom(7);
  const shown: string[] = [];
  const names = new FrequentNames(50, (name) => {
    shown.push(name);
    return name;
  });
  const found = new Map<string, number>();
  const count = (name: string): void => {
    const placed = names.count(name);
    found.set(placed, (found.get(placed) ?? 0) + 1);
  };
  // The usual names arrive after others have taken all places. 4 of 5 requests are for names of their own.
  for (let i = 0; i < 100_000; i += 1) {
    count(`/once/${i}x`);
    if (i > 1000 && i % 4 === 0) count(`/usual/${Math.floor(random() * 25)}`);
  }
  const usual = [...found].filter(([name]) => name.startsWith('/usual/'));
  t.equal(usual.length, 25);
  const named = usual.reduce((sum, [, times]) => sum + times, 0);
  t.ok(named > 0.95 * 24_750, `${named} of 24750`);
  t.ok(shown.length < 1000, `places changed ${shown.length} times`);

  found.clear();
  shown.length = 0;
  for (let i = 0; i < 100_000; i += 1) count(`/new/${i % 60}`);
  t.ok(
    [...found.keys()].filter((name) => name.startsWith('/new/')).length >= 50,
    'new names replace old ones',
  );
  t.ok(found.has(otherNames));
  t.ok(shown.length < 150, `equally frequent names do not alternate: ${shown.length} changes`);
  t.end();
});
