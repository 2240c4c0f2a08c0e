import t from 'tap';
import type { BalancerParams, SiteRoute, VirtualHost } from '../routing/sites.js';
import type { Balancer } from './balancers.js';
import { ruleBypasses } from './rule-bypasses.js';

const backends = {
  app: { service: 'app', port: 8080 },
  same: { service: 'app', port: 8080 },
  byAddress: { servers: [{ address: '{ address: app }' }] },
  metrics: { service: 'app', port: 9090 },
  local: { servers: [{ address: '127.0.0.1:7000' }] },
};
const passwords = { ops: '{ secret: ops }' };
const admin: SiteRoute = { path: '/admin', backend: 'app', passwords };
const shop: VirtualHost = { hosts: ['shop.example'], backend: 'app', routes: [admin] };
const balancer = (params: BalancerParams, service = 'edge', node = 'a'): Balancer => ({
  service,
  blueprint: { name: 'haproxy', version: '1.6.0', parameters: {} },
  nodes: [node],
  params: { backends, ...params },
});
const found = (...all: Balancer[]) => ruleBypasses(all).map(({ text }) => text.replace(/\. [A-Z].*/, ''));
const beside = (site: Partial<VirtualHost>, guarded = shop) =>
  found(balancer({ sites: [guarded, { hosts: ['old.example'], ...site }] }));
const without = 'without the rule passwords of shop.example/admin';

t.test('each kind of way to a guarded path is named', async (t) => {
  const fallback = `edge serves /admin of app at its IP address and at every name without a virtual host, ${without}`;
  t.same(found(balancer({ sites: [shop], service: 'app', backendPort: 8080 })), [fallback]);
  const paths = [{ path: '/v1', service: 'app', port: 8080, rewrite: '/' }];
  t.same(found(balancer({ sites: [shop], service: 'other', backendPort: 80, paths })), [fallback]);
  t.same(found(balancer({ sites: [shop], tcp: [{ listenPort: 81, backend: 'app' }] })), [
    `edge serves /admin of app on TCP port 81, ${without}`,
  ]);
  for (const site of [{ backend: 'same' }, { backend: 'byAddress' }, { split: { metrics: 99, app: 1 } }])
    t.same(beside(site), [`edge serves /admin of app at old.example/admin, ${without}`]);
  t.same(beside({ routes: [{ path: '/old', backend: 'app', rewrite: '/admin/users' }] }), [
    'edge serves /admin/users of app at old.example/old, without the rule passwords of shop.example/admin/users',
  ]);
  const inner = balancer({ sites: [{ hosts: ['in.example'], backend: 'app' }] }, 'inner');
  t.same(found(balancer({ sites: [shop] }), inner), [
    `inner serves /admin of app at in.example/admin, ${without} on edge`,
  ]);
});

t.test('a list of denied addresses, an exact route or a required header leaves a way open', async (t) => {
  t.match(beside({ backend: 'app', deny: ['192.0.2.1'] }), [
    /at shop.example\/, without the rule deny of old.example/,
    /at old.example\/admin, without the rule passwords/,
  ]);
  t.match(beside({ backend: 'app', routes: [{ ...admin, exact: true }] }), [/serves \/admin\/\* of app/]);
  t.match(found(balancer({ sites: [{ ...shop, routes: [{ ...admin, headers: { Beta: 'on' } }] }] })), [
    /at shop.example\/admin, without/,
  ]);
  const hidden = { ...shop, routes: [{ ...admin, path: '{ secret: hook }' }] };
  t.match(beside({ backend: 'app' }, hidden), [/serves { secret: hook } of app/]);
});

t.test('ways that are guarded, intended, or lead elsewhere get no warning', async (t) => {
  const sites: Record<string, Partial<VirtualHost>> = {
    'the same rule': { backend: 'app', routes: [admin] },
    'another rule': { backend: 'app', routes: [{ path: '/admin', backend: 'app', allow: ['10.0.0.0/8'] }] },
    'declared public': { routes: [{ backend: 'app', public: true }] },
    'a redirect': { backend: 'app', routes: [{ path: '/admin', redirect: '/' }] },
    'another port': { backend: 'metrics' },
    'another path': { routes: [{ path: '/administration', backend: 'app' }] },
    'a share of none': { split: { metrics: 100, app: 0 } },
  };
  for (const [name, site] of Object.entries(sites)) t.same(beside(site), [], name);
  const staff = { ...shop, passwords, routes: [{ path: '/static', backend: 'app', public: true }] };
  t.same(beside({ routes: [{ path: '/static', backend: 'app' }] }, staff), [], 'the path is public anyway');
  const local = (rules: object, service: string, node: string) =>
    balancer({ sites: [{ hosts: ['a.example'], backend: 'local', ...rules }] }, service, node);
  t.same(found(local({ passwords }, 'one', 'a'), local({}, 'two', 'b')), [], "another host's loopback");
  t.equal(found(local({ passwords }, 'one', 'a'), local({}, 'two', 'a')).length, 1);
});
