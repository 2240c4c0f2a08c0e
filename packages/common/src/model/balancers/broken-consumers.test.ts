import t from 'tap';
import { builtinBlueprintsDir, loadBlueprints } from '../../index.js';
import type { ConsumerRule, VirtualHost } from '../routing/sites.js';
import type { Params } from '../spec/spec.js';
import { type BalancerState, brokenConsumers, type ConsumerCalls } from './broken-consumers.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const now = 40 * 86_400_000;
const orders = { path: '/orders/{order}', backends: [] };
const users = { path: '/users', backends: [] };
const base = { method: 'GET', host: 'api.example', client: '192.0.2.1', lastAt: now, peakPerSecond: 0.5 };
const calls: ConsumerCalls[] = [
  { ...base, consumer: 'partner-a', path: '/v1/orders/{id}', count: 4100 },
  {
    ...base,
    consumer: 'partner-b',
    path: '/v1/users',
    count: 90_000,
    peakPerSecond: 50,
    client: '192.0.2.2',
  },
  {
    ...base,
    consumer: 'monthly',
    path: '/reports',
    count: 0,
    lastAt: now - 20 * 86_400_000,
    peakPerSecond: 0,
  },
];
const v1 = { path: '/v1', backend: 'gateway', rewrite: '/' };
const reports = { path: '/reports', backend: 'other' };

function state(
  site: Partial<VirtualHost> = {},
  gateway: Params = { endpoints: [orders, users] },
): BalancerState {
  const sites = [{ hosts: ['api.example'], consumers: { allow: ['*'] }, routes: [v1, reports], ...site }];
  const services = { gateway: { blueprint: 'krakend', nodes: 'all', params: gateway } } as const;
  const backends = { gateway: { service: 'gateway' }, other: { service: 'other' } };
  return { params: { sites, backends }, content: { spec: { services }, blueprints } };
}

const broken = (after: BalancerState) => brokenConsumers(state(), after, calls, now);

t.test('a removed route or endpoint names who has called it', async (t) => {
  const text =
    'It removes GET api.example/v1/orders/{id}, which partner-a called 4,100 times since yesterday.';
  t.same(broken(state({}, { endpoints: [users] })), [text]);
  t.same(broken(state({}, { endpoints: [{ ...orders, method: 'POST' }, users] })), [text]);
  t.same(broken(state({ routes: [v1] })), [
    'It removes GET api.example/reports, which monthly called 20 days ago.',
  ]);
  t.match(broken(state({ routes: [v1], backend: 'gateway' })), [/monthly/]);
  t.equal(broken(state({ hosts: ['new.example'] })).length, 3);
});

t.test('a new rule names only those whom it refuses', async (t) => {
  const only = (after: BalancerState) => broken(after).map((text) => text.match(/partner-.|monthly/g));
  t.same(only(state({ consumers: { allow: ['partner-b', 'monthly'] } })), [['partner-a']]);
  t.same(only(state({ deny: ['192.0.2.2'] })), [['partner-b']]);
  t.same(only(state({ routes: [v1, { ...reports, passwords: { a: 'b' } }] })), [['monthly']]);
  t.match(broken(state({ consumers: { allow: ['*'], keyHeader: 'Key' } })), [
    /stops reading API keys/,
    /monthly/,
  ]);
});

t.test("a limit below today's use names those over it", async (t) => {
  t.same(broken(state({ rateLimit: { perConsumer: 10 } })), [
    'It limits partner-b at api.example to 10 requests a second, but partner-b sent up to 50 since yesterday.',
  ]);
  t.match(broken(state({ rateLimit: { perSecond: 50 } })), [/limits api.example to 50/]);
});

t.test('a default that is written out names nobody', async (t) => {
  const tokens = { issuer: 'https://id.example', audience: 'orders' };
  const before = state({ consumers: { allow: ['*'], tokens } });
  const after = (consumers: Partial<ConsumerRule>) =>
    brokenConsumers(before, state({ consumers: { allow: ['*'], tokens, ...consumers } }), calls, now);
  t.same(after({ keys: true, keyHeader: 'X-Api-Key', tokens: { ...tokens, claim: 'azp' } }), []);
  t.same(after({ keyHeader: 'x-api-key', tokens: { ...tokens, keysUrl: 'https://id.example/keys' } }), []);
  t.match(after({ tokens: { ...tokens, claim: 'sub' } }), [/stops accepting the present tokens/]);
});

t.test('harmless changes name nobody', async (t) => {
  const own = { configuration: { endpoints: [{ endpoint: '/orders/{id}' }] }, endpoints: [users] };
  for (const after of [
    state({}, { endpoints: [users, { ...users, path: '/new' }, orders] }),
    state({}, own),
    state({ routes: [reports, v1] }),
    state({ routes: [v1], backend: 'other' }),
    state({ allow: ['192.0.2.0/24'], rateLimit: { perConsumer: 10, consumers: { 'partner-b': 60 } } }),
  ])
    t.same(broken(after), []);
});
