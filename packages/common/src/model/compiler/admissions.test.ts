import t from 'tap';
import { builtinBlueprintsDir } from '../blueprint-loader/blueprint-directory.js';
import { loadBlueprints } from '../blueprint-loader/load-blueprints.js';
import { changeRanks } from '../manifest/change-ranks.js';
import { withImpliedNeeds } from '../references/address-references.js';
import type { Spec } from '../spec/spec.js';
import { callWarnings } from '../spec-checks/call-warnings.js';
import { admissionWarnings, withAdmissionOrder } from './admissions.js';
import { firewallOf, reachabilityMistakes } from './reachability.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const nodes = ['n1', 'n2', 'n3'].map((name) => ({ name, site: 's', lacksSystemd: false }));
const contentOf = (services: object) => ({
  spec: withImpliedNeeds({ cluster: 'c', services } as Spec, blueprints),
  blueprints,
});

/** An application on these nodes that calls the services in `calls`. */
const app = (on: string, calls = '', reachableFrom = 'callers') => ({
  blueprint: 'app',
  nodes: on.split(' '),
  reachableFrom,
  params: {
    port: 8080,
    environment: Object.fromEntries(
      (calls.match(/\w+/g) ?? []).map((address) => [address, { address, via: 'proxy' }]),
    ),
  },
});
const edge = (params: object) => ({ blueprint: 'haproxy', nodes: ['n3'], params });

t.test('callers are admitted to all ports that they use, alone or with the load balancers', async (t) => {
  const using = (X: object) => ({ blueprint: 'app', nodes: ['n2'], params: { environment: { X } } });
  const specWith = (reachableFrom: string, more: object = {}) =>
    contentOf({
      api: { ...app('n1', '', reachableFrom), params: { port: 8080, surgePort: 8081 } },
      grpc: using({ address: 'api', via: 'proxy', port: 9090 }),
      plain: using({ address: 'api' }),
      byHost: using({ host: 'api' }),
      gateway: { blueprint: 'krakend', nodes: 'all', params: { service: 'api' } },
      stranger: app('n3'),
      ...more,
    }).spec;
  t.strictSame(firewallOf('api', specWith('callers'), blueprints), {
    ports: [8080, 8081, 9090],
    services: ['byHost', 'gateway', 'grpc', 'plain'],
    nodes: [['n2'], 'all', ['n2'], ['n2']],
  });
  const balanced = (value: string) => specWith(value, { edge: edge({ service: 'api' }) });
  const both = firewallOf('api', balanced('balancers-and-callers'), blueprints);
  t.strictSame(both?.services, ['byHost', 'edge', 'gateway', 'grpc', 'plain']);
  const mistakesOf = (value: string) => reachabilityMistakes(balanced(value), blueprints, []);
  t.strictSame(mistakesOf('balancers-and-callers'), []);
  t.match(mistakesOf('balancers'), [{ message: /lock out plain, gateway, .*balancers-and-callers/ }]);
  t.match(mistakesOf('callers'), [{ message: /lock out the load balancer edge.*balancers-and-callers/ }]);
});

t.test("a database's client service counts as its caller", async (t) => {
  const { spec } = contentOf({
    cache: { blueprint: 'redis', nodes: ['n1'], reachableFrom: 'callers' },
    client: { blueprint: 'redis-client', nodes: ['n2'], params: { service: 'cache' } },
  });
  t.strictSame(firewallOf('cache', spec, blueprints)?.services, ['cache', 'client']);
});

t.test("a plan says when a caller's hosts get around a route's rule", async (t) => {
  const warningsOf = (rule: object, reachableFrom: string, changed: string) => {
    const sites = [
      { hosts: ['shop.example'], backend: 'api', routes: [{ path: '/admin', backend: 'api', ...rule }] },
    ];
    const balancer = edge({ backends: { api: { service: 'api', port: 8080 } }, sites });
    const content = contentOf({ api: app('n1', '', reachableFrom), shop: app('n2', 'api'), edge: balancer });
    return callWarnings(content, nodes, new Set([changed]));
  };
  const allow = { allow: ['192.0.2.0/24'] };
  for (const changed of ['api', 'shop', 'edge'])
    t.match(await warningsOf(allow, 'balancers-and-callers', changed), [
      /^api admits the hosts of shop, so every program on n2 reaches it without the rule allow of shop.example\/admin on edge/,
    ]);
  t.strictSame(await warningsOf(allow, 'balancers-and-callers', 'other'), []);
  t.strictSame(await warningsOf({}, 'balancers-and-callers', 'api'), []);
  t.strictSame(await warningsOf(allow, 'all', 'api'), []);
});

/** The nodes in the order of a change, one at a time, and the plan's warnings. */
function change(from: object, to: object) {
  const [before, after] = [contentOf(from), contentOf(to)];
  const ranks = changeRanks(before.spec.services, withAdmissionOrder(before, after, nodes), nodes);
  const order = nodes.map(({ name }) => name).sort((a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0));
  const batches = order.map((name) => [name]);
  return {
    isBefore: (a: string, b: string) => (ranks.get(a) ?? 0) < (ranks.get(b) ?? 0),
    warnings: admissionWarnings(before, after, nodes, batches),
  };
}

t.test('a service admits a host before a caller starts there, also in a cycle', async (t) => {
  const [a, b] = [app('n1', 'b'), app('n2', 'a')];
  for (const [what, from, to, first, next] of [
    ['a new call', { a: app('n1'), b: app('n2') }, { a, b: app('n2') }, 'n2', 'n1'],
    ['a call back', { a, b: app('n2') }, { a, b }, 'n1', 'n2'],
    ['the first of a cycle grows', { a, b }, { a: app('n1 n3', 'b'), b }, 'n2', 'n3'],
    ['the second one grows', { a, b }, { a, b: app('n2 n3', 'a') }, 'n1', 'n3'],
    ['the second one moves', { a, b }, { a, b: app('n3', 'a') }, 'n1', 'n3'],
    ['it opens for a call back', { a, b: app('n2') }, { a: app('n1', 'b', 'all'), b }, 'n1', 'n2'],
    ['a call ends', { a, b: app('n2') }, { a: app('n1'), b: app('n2') }, 'n1', 'n2'],
  ] as const) {
    const { isBefore, warnings } = change(from, to);
    t.ok(isBefore(first, next), what);
    t.strictSame(warnings, [], what);
  }
});

t.test('where no order admits a caller in time, the plan says so', async (t) => {
  const mutual = change({ a: app('n1'), b: app('n2') }, { a: app('n1', 'b'), b: app('n2', 'a') });
  t.match(mutual.warnings, { length: 1, 0: /^b may call a from n2 before a admits that host/ });
  const counted = (on: string) => ({ api: app('n1'), shop: { ...app(on, 'api'), count: 1 } });
  t.match(change(counted('n1'), counted('n2')).warnings, [/^shop may call api from n2 before/]);
});
