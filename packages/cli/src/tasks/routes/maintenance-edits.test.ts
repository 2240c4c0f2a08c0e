import type { Params, ServiceSpec } from '@shoal/common';
import t from 'tap';
import { maintenanceEdits, type PageRequest } from './maintenance-edits.js';

const shop = { hosts: ['Shop.example'] };
const on = { enabled: true };
const balancer = (...sites: Params[]): ServiceSpec => ({
  blueprint: 'haproxy',
  nodes: 'all',
  params: { sites },
});

function edit(services: Readonly<Record<string, ServiceSpec>>, request: Partial<PageRequest> = {}) {
  const { edits, warnings } = maintenanceEdits(services, {
    host: 'shop.example',
    path: '/',
    enabled: true,
    ...request,
  });
  return { edits: edits.map(({ op, path, value }) => `${path.slice(1).join('.')}=${value ?? op}`), warnings };
}

t.test('the page is set on all balancers and in all overrides that serve the name', (t) => {
  const services = {
    a: { ...balancer({ hosts: ['other.example'] }, shop), perNode: { n: { sites: [shop] } } },
    b: balancer({ hosts: ['shop.example', 'www.example'] }),
  };
  t.strictSame(edit(services), {
    edits: ['a.params.sites.1', 'a.perNode.n.sites.0', 'b.params.sites.0'].map(
      (at) => `${at}.maintenance.enabled=true`,
    ),
    warnings: ['This also applies to www.example: it is the same virtual host'],
  });
  t.strictSame(edit(services, { service: 'b', message: 'Soon', except: ['::1'] }).edits, [
    'b.params.sites.0.maintenance.enabled=true',
    'b.params.sites.0.maintenance.message=Soon',
    'b.params.sites.0.maintenance.except=::1',
  ]);
  t.end();
});

t.test('a path includes the routes below it, and earlier routes with headers are named', (t) => {
  const routes = [
    { headers: { 'X-Canary': '1' } },
    { path: '/api/v2' },
    { path: '/api' },
    { path: '/apiary' },
  ];
  t.strictSame(edit({ a: balancer({ ...shop, routes }) }, { path: '/api' }), {
    edits: [1, 2].map((index) => `a.params.sites.0.routes.${index}.maintenance.enabled=true`),
    warnings: ['Requests with X-Canary can take an earlier route, which stays as it is'],
  });
  t.end();
});

t.test('off keeps a message, and leaves nothing else behind unless the route needs it', (t) => {
  const off = (site: Params, route: Params) =>
    edit(
      { a: balancer({ ...shop, ...site, routes: [{ path: '/a', ...route }] }) },
      { path: '/a', enabled: false },
    ).edits.join();
  const at = 'a.params.sites.0.routes.0.maintenance';
  t.equal(off({}, {}), '');
  t.equal(off({}, { maintenance: on }), `${at}=remove`);
  t.equal(off({}, { maintenance: { ...on, message: 'Soon' } }), `${at}.enabled=false`);
  t.equal(off({ maintenance: on }, {}), `${at}.enabled=false`);
  t.end();
});

t.test('routes with their own setting keep it, with a warning', (t) => {
  const routes = [
    { path: '/a', maintenance: on },
    { path: '/b', maintenance: { enabled: false } },
  ];
  const services = { a: balancer({ ...shop, routes }) };
  t.match(
    edit(services).warnings.join(),
    /^The route shop.example\/b .* stays off\. .* maintenance on shop.example\/b$/,
  );
  t.match(edit(services, { enabled: false }).warnings.join(), /^The route shop.example\/a .* stays on\./);
  t.end();
});

t.test('the page is never set on more than was named', (t) => {
  const services = { a: balancer({ ...shop, routes: [{ path: '/api' }] }, { hosts: ['*.shop.example'] }) };
  t.throws(() => edit(services, { path: '/api/x' }), {
    message: /has no route \/api\/x/,
    hint: /routes are \/api\./,
  });
  t.throws(() => edit(services, { host: 'a.shop.example' }), {
    message: /is a part of/,
    hint: /use '\*\.shop\.example'/,
  });
  t.throws(() => edit(services, { host: 'shop.exmple' }), { message: /^There is no virtual host/ });
  t.throws(() => edit(services, { service: 'b' }), { message: /^There is no load balancer "b"/ });
  t.end();
});
