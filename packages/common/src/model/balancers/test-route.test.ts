import t from 'tap';
import { builtinBlueprintsDir } from '../blueprint-loader/blueprint-directory.js';
import { loadBlueprint } from '../blueprint-loader/load-blueprints.js';
import type { BalancerParams, SiteRoute } from '../routing/sites.js';
import type { Balancer } from './balancers.js';
import { type RouteQuery, testRoute } from './test-route.js';

const backend = 'web';
const params: BalancerParams = {
  listenPort: 80,
  tlsPort: 443,
  tlsRedirect: true,
  healthPath: '/.shoal/health',
  maxBodySize: '1m',
  service: 'rest',
  backendPort: 81,
  paths: [{ path: '/docs', service: 'docs', port: 82, rewrite: '/' }],
  backends: { web: { service: 'web', port: 8080 } },
  sites: [
    {
      hosts: ['shop.example', '*.shop.example'],
      backend,
      deny: ['192.0.2.0/24'],
      requestHeaders: { 'X-Key': 'a header value' },
      routes: [
        { path: '/admin', backend, allow: ['10.0.0.0/8'], passwords: { ops: 'a password' } },
        { path: '/app', backend, rewrite: '/' },
        { path: '/beta', headers: { 'X-Beta': 'a required value' }, split: { web: 90, next: 10, none: 0 } },
        { path: '/closed', backend, maintenance: { enabled: true, except: ['10.0.0.0/8'] } },
        { path: '/old', redirect: 'https://new.example', keepPath: true },
      ],
    },
    {
      hosts: ['wiki.shop.example'],
      tls: { certificate: 'wiki' },
      login: { backend: 'sso' },
      routes: [{ path: '/status', exact: true, backend, public: true }],
    },
  ],
};
const builtin = (name: string) => loadBlueprint(`${builtinBlueprintsDir()}/${name}`);
const oldNginx = { name: 'nginx-lb', version: '1.4.0', parameters: {} };
const edge: Balancer = {
  service: 'edge',
  blueprint: await builtin('haproxy'),
  nodes: ['a'],
  params,
};

function outcome(url: string, more: Partial<RouteQuery> = {}): string {
  const [{ answer, backends = [], path, rules = [] } = {}] = testRoute([edge], { url, ...more });
  const open = rules.filter(({ result }) => result === 'depends').map(({ rule }) => `${rule}?`);
  return [...open, answer?.status, answer?.location, ...backends.map(({ name }) => name), path]
    .filter(Boolean)
    .join(' ');
}

t.test('a request meets its route, rules and backend', (t) => {
  const client = '10.0.0.1';
  const table: readonly (readonly [url: string, expected: string, more?: Partial<RouteQuery>])[] = [
    ['http://SHOP.example.:80?a=1', 'web /?a=1'],
    ['http://a.b.shop.example/admin/x', 'passwords? web /admin/x'],
    ['http://shop.example/admin', '403', { client: '::1' }],
    ['http://shop.example/', '403', { client: '::ffff:192.0.2.7' }],
    ['http://shop.example/administrator', 'web /administrator'],
    ['http://shop.example/app/queues/%2F/q?x=%2F', 'web /queues/%2F/q?x=%2F'],
    ['http://shop.example/beta', 'web next /beta', { headers: ['x-beta: a required value'] }],
    ['http://shop.example/closed', 'web /closed'],
    ['http://shop.example/closed', '503', { client: '198.51.100.1' }],
    ['http://shop.example/old/a?b', '302 https://new.example/old/a?b'],
    ['http://shop.example/', '413', { headers: ['Content-Length: 1048577'] }],
    ['http://shop.example/.shoal/health', '200'],
    ['http://shop.example/healthz', 'web /healthz'],
    ['http://shop.example/healthz', '200', { headers: ['User-Agent: shoal-dns-failover'] }],
    ['http://wiki.shop.example/a?b', '308 https://wiki.shop.example/a?b'],
    ['https://wiki.shop.example/status', 'web /status'],
    ['https://wiki.shop.example/status/', '404'],
    ['https://wiki.shop.example/oauth2/callback', 'sso /oauth2/callback'],
    ['http://10.0.0.1/admin', 'passwords? web /admin', { headers: ['Host: shop.example'] }],
    ['http://other.example/a/../b', 'rest /a/../b'],
    ['http://other.example/docs/a', 'docs /a'],
    ['http://other.example/docs/a/../b', '400'],
    ['http://shop..example/', '400'],
  ];
  for (const [url, expected, more] of table) t.equal(outcome(url, { client, ...more }), expected, url);
  t.equal(outcome('http://shop.example/admin'), 'deny? allow? passwords? web /admin', 'without a client');
  t.end();
});

t.test('a client that one route lets in can reach the pages of the login', (t) => {
  const site = { hosts: ['wiki.example'], backend, login: { backend: 'sso' }, allow: ['10.0.0.0/8'] };
  const partner = { path: '/partner', backend, allow: ['192.0.2.0/24'] };
  const status = (routes: readonly SiteRoute[]): number | undefined => {
    const balancer = { ...edge, params: { ...params, sites: [{ ...site, routes }] } };
    const url = 'http://wiki.example/oauth2/callback';
    return testRoute([balancer], { url, client: '192.0.2.1' })[0]?.answer?.status;
  };
  t.equal(status([]), 403);
  t.equal(status([partner]), undefined);
  t.end();
});

t.test('other spellings of a protected path are refused', (t) => {
  const paths = String.raw`/Admin //admin /%61dmin /%2561dmin /admin;x/y /admin. /admin%20 /admin\x /admin%2fx /admin%3f /%252fadmin //x/admin /a#b /x/../y /x/..;/y /;x/y /%20/admin /.../admin /%09;x/admin /%zz /%00 /..`;
  for (const path of paths.split(' ')) t.equal(outcome(`http://shop.example${path}`), '400', path);
  t.end();
});

t.test('neither passwords nor the values of headers are shown', (t) => {
  const shown = ['/admin', '/beta'].map((path) =>
    testRoute([edge], { url: `http://shop.example${path}`, headers: ['X-Beta: a required value'] }),
  );
  t.match(JSON.stringify(shown), /the password of ops.*sets X-Key.*X-Beta/);
  t.notMatch(JSON.stringify(shown), /a password|a header value|a required value/);
  t.end();
});

t.test('balancers are chosen by port and name, and nodes that agree are listed together', (t) => {
  const others: Balancer[] = [
    { ...edge, nodes: ['b'], params: { ...params, healthPath: '/up' } },
    {
      ...edge,
      service: 'old',
      blueprint: oldNginx,
      params: { ...params, sites: [] },
    },
  ];
  const chosen = (url: string) =>
    testRoute([edge, ...others], { url }).map(({ service, nodes }) => `${service} ${nodes}`);
  t.same(chosen('http://shop.example/'), ['edge a,b']);
  t.same(chosen('http://shop.example/up'), ['edge a', 'edge b']);
  t.same(chosen('http://other.example/'), ['edge a,b', 'old a']);
  t.match(testRoute(others, { url: 'http://other.example/' })[1]?.notes, [/^nginx-lb@1\.4\.0 treats/]);
  t.throws(() => chosen('https://shop.example:80/'), {
    message: 'No load balancer serves HTTPS on port 80',
    hint: /edge serves HTTP on port 80 and HTTPS on port 443; old serves HTTP on port 80\./,
  });
  t.end();
});

t.test('a request that no client could send is an error', (t) => {
  const url = 'http://shop.example/';
  const urls = ['shop.example', 'ftp://a/', `${url}a b`, 'http://ops:secret@shop.example/'].map((url) => ({
    url,
  }));
  for (const question of [...urls, { url, client: '10.0.0.0/8' }, { url, headers: ['secret'] }])
    t.throws(() => testRoute([edge], question), {
      reason: 'route-request-invalid',
      message: /^(?!.*secret)/,
    });
  t.end();
});
