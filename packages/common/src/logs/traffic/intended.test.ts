import t from 'tap';
import { changedBalancers, intendedChanges } from '../../model/balancers/intended-changes.js';
import { createBlueprintSet, type LoadedBlueprint } from '../../model/blueprint/blueprint-set.js';
import type { Params, ServiceSpec } from '../../model/spec/spec.js';
import { intendedWords } from '../../words/intended-words.js';
import { intendedAnswers, isIntended } from './intended.js';
import { gateRules, judge } from './judge.js';
import { bucketOf, noLatencies } from './latency-buckets.js';
import type { TrafficWindow } from './window.js';

const haproxy = { name: 'haproxy', version: '1.5.0', parameters: { sites: {} } };
const blueprints = createBlueprintSet([haproxy as unknown as LoadedBlueprint]);
const nodes = ['a', 'b'].map((name) => ({ name, site: 'x' }));
const login = { backend: 'sso' };
const wiki = { hosts: ['wiki.example'] };

function content(sites: readonly Params[], more: Partial<ServiceSpec> = {}, secrets = {}) {
  const edge: ServiceSpec = { blueprint: 'haproxy', nodes: 'all', params: { sites }, ...more };
  return { spec: { services: { edge } }, blueprints, secrets };
}

const changes = (before: readonly Params[], after: readonly Params[]) =>
  changedBalancers(content(before), content(after), nodes);

/** Those of these `host/path` that may be refused. */
function accepted(before: readonly Params[], after: readonly Params[], places: string): string {
  const intended = changes(before, after).map(intendedAnswers);
  return places
    .split(' ')
    .filter((place) => isIntended(intended, place.replace(/\/.*/, ''), place.replace(/^[^/]*/, '')))
    .join(' ');
}

t.test('only paths with a new or changed access rule may be refused', (t) => {
  const open = { path: '/status', exact: true, public: true };
  t.equal(
    accepted(
      [wiki],
      [{ ...wiki, login, routes: [open] }],
      'WIKI.example:443/ wiki.example/status wiki.example/status/x shop.example/',
    ),
    'WIKI.example:443/ wiki.example/status/x',
  );
  const routes = [
    { path: '/v1/2024', allow: ['10.0.0.0/8'] },
    { path: '/admin', login },
  ];
  t.equal(
    accepted(
      [wiki],
      [{ ...wiki, routes }],
      'wiki.example/v1/{id}/a wiki.example/{id} wiki.example/admin/{file} wiki.example/admins',
    ),
    'wiki.example/v1/{id}/a wiki.example/admin/{file}',
  );
  const guarded = { ...wiki, login, routes: [open] };
  t.equal(
    accepted([guarded], [{ ...wiki, login }], 'wiki.example/ wiki.example/status'),
    'wiki.example/status',
  );
  t.equal(accepted([guarded], [{ ...guarded, backend: 'other' }], 'wiki.example/'), '', 'the rule is old');
  t.equal(accepted([guarded], [wiki], 'wiki.example/'), '', 'it was removed');
  t.equal(
    accepted([wiki], [{ ...wiki, maintenance: { enabled: true } }], 'wiki.example/'),
    '',
    'a page refuses nothing',
  );
  const all = { hosts: ['*.example'] };
  t.equal(accepted([all, wiki], [{ ...all, login }, wiki], 'wiki.example/ shop.example/'), 'shop.example/');
  t.equal(
    accepted([{ ...all, login }, wiki], [{ ...all, login }], 'wiki.example/ shop.example/'),
    'wiki.example/',
  );
  t.end();
});

t.test("a node's own parameters and a secret's new value count", (t) => {
  const sites = [{ ...wiki, passwords: { ops: { secret: 'ops' } } }];
  t.match(changedBalancers(content([wiki]), content([wiki], { perNode: { b: { sites } } }), nodes), [
    { nodes: ['b'] },
  ]);
  const rotated = changedBalancers(content(sites, {}, { ops: '1' }), content(sites, {}, { ops: '2' }), nodes);
  t.match(intendedChanges(rotated), [{ changed: ['passwords'] }]);
  t.end();
});

t.test('the plan names each change once', (t) => {
  const routes = [
    { path: '/status', public: true },
    { path: '/api' },
    { path: '/shop', maintenance: { enabled: true } },
  ];
  t.strictSame(intendedWords(intendedChanges(changes([wiki], [{ ...wiki, login, routes }]))), [
    'intended change on edge: wiki.example (except /status) gets a login; the gate accepts redirects and refusals there',
    "intended change on edge: wiki.example/shop gets a login and a maintenance page; the gate accepts redirects and refusals, and the page's 503 there",
  ]);
  t.strictSame(intendedWords(intendedChanges(changes([{ ...wiki, login }], [wiki]))), [
    'intended change on edge: wiki.example loses the login',
  ]);
  t.end();
});

t.test('the gate accepts refusals only there, and never errors', (t) => {
  const intended = changes([wiki], [{ ...wiki, login }]).map(intendedAnswers);
  const policy = { observeMs: 10_000, changedAnswers: 'stop', intended };
  const window = (kinds: Readonly<Record<string, 'served' | 'refused' | 'failed'>>): TrafficWindow => ({
    ms: 10_000,
    requests: 200,
    errors: 0,
    latency: [],
    routes: Object.entries({ wiki: 'served', shop: 'served', ...kinds }).map(([host, kind]) => {
      return { name: `GET ${host}.example/a`, served: 0, refused: 0, failed: 0, status: 302, [kind]: 100 };
    }),
  });
  const verdict = (kinds: Parameters<typeof window>[0], service = 'edge') =>
    judge(window({}), window(kinds), gateRules(policy, false, service)).verdict;
  t.equal(verdict({ wiki: 'refused' }), 'pass');
  t.equal(verdict({ wiki: 'refused', shop: 'refused' }), 'fail');
  t.equal(verdict({ wiki: 'failed' }), 'fail');
  t.equal(verdict({ wiki: 'refused' }, 'another'), 'fail');
  t.end();
});

t.test("a backend isn't compared with the speed of the maintenance page before it", (t) => {
  const intended = changes([{ ...wiki, maintenance: { enabled: true } }], [wiki]).map(intendedAnswers);
  const taking = (seconds: number): TrafficWindow => {
    const latency = noLatencies();
    latency[bucketOf(seconds)] = 1000;
    return { ms: 10_000, requests: 1000, errors: 0, latency };
  };
  t.equal(
    judge(taking(0.001), taking(1), gateRules({ observeMs: 10_000, intended }, false, 'edge')).verdict,
    'pass',
  );
  t.end();
});
