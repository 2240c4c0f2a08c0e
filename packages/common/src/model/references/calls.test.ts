import t from 'tap';
import { parseYaml } from '../../base/config/yaml-document.js';
import { builtinBlueprintsDir } from '../blueprint-loader/blueprint-directory.js';
import { loadBlueprints } from '../blueprint-loader/load-blueprints.js';
import { compileManifest } from '../compiler/compile-manifest.js';
import { parseSpec } from '../spec/parse-spec.js';
import { runBlueprintChecks } from '../spec-checks/blueprint-checks.js';
import { callWarnings } from '../spec-checks/call-warnings.js';
import { checkSpec } from '../spec-checks/check-spec.js';
import { withImpliedNeeds } from './address-references.js';
import { poolsAmong, serviceGraph } from './service-graph.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const at = (name: string) => ({ name, site: 's', lacksSystemd: name === 'bare' });
const nodes = ['n1', 'n2', 'n3', 'bare'].map(at);

const app = (environment: object = {}, more: object = {}) => ({
  blueprint: 'app',
  nodes: ['n1'],
  params: { package: 'shop', command: ['shop'], port: 8080, environment },
  ...more,
});
const call = (address: string, options: object = {}) => ({ address, via: 'proxy', ...options });
const api = app({}, { nodes: ['n2', 'n3'] });
const gateway = (params: object) => ({ blueprint: 'krakend', nodes: ['n1'], params });

/** A spec that has passed the checks, and what n1 gets of it. */
async function checked(services: object) {
  const text = JSON.stringify({ cluster: 'c', services });
  const [written, document] = [parseSpec(text, 's.yaml'), parseYaml(text, 's.yaml')];
  checkSpec(written, blueprints, { nodes }, document);
  await runBlueprintChecks(written, blueprints, nodes, document);
  const spec = withImpliedNeeds(written, blueprints);
  const manifest = compileManifest({ spec, blueprints, clusterId: 'c', revision: 1, node: at('n1') });
  return {
    spec,
    needs: Object.fromEntries(Object.entries(spec.services).map(([name, { needs = [] }]) => [name, needs])),
    first: manifest.services[0],
    warnings: (...changed: string[]) => callWarnings({ spec, blueprints }, nodes, new Set(changed)),
  };
}

t.test('a call has a pool and names no nodes, so that scaling its service changes no caller', async (t) => {
  const shop = app({ A: call('api'), B: { host: 'api', via: 'proxy', port: 9090, protocol: 'tcp' } });
  const { spec, first, needs } = await checked({ shop, api });
  t.match(first?.calls, [
    { path: ['environment', 'A'], service: 'api', port: 8080 },
    { path: ['environment', 'B'], service: 'api', port: 9090, protocol: 'tcp', hostOnly: true },
  ]);
  t.equal(first?.addresses, undefined);
  t.strictSame(needs, { shop: ['api'], api: [] });
  t.match(poolsAmong(serviceGraph({ spec, blueprints }).edges()), [
    { balancer: 'shop', service: 'api', port: 8080, protocol: 'http', isCall: true },
    { balancer: 'shop', service: 'api', port: 9090, protocol: 'tcp', isCall: true },
  ]);
  t.strictSame((await checked({ shop, api: { ...api, nodes: ['n3'] } })).first, first);
});

t.test('a call orders changes only where that makes no cycle', async (t) => {
  const needsOf = async (services: object) => (await checked(services)).needs;
  const [toA, toB, toC] = ['a', 'b', 'c'].map((name) => app({ X: call(name) }));
  t.strictSame(await needsOf({ a: toA }), { a: [] }, 'itself');
  t.strictSame(await needsOf({ a: toB, b: toA }), { a: ['b'], b: [] }, 'each other');
  t.strictSame(await needsOf({ a: toB, b: toC, c: toA }), { a: ['b'], b: ['c'], c: [] }, 'a ring');
  t.strictSame(await needsOf({ a: toB, b: app({}, { needs: ['a'] }) }), { a: [], b: ['a'] }, 'needs win');
  t.strictSame(
    await needsOf({ a: toB, b: app({ X: { address: 'a' } }) }),
    { a: [], b: ['a'] },
    'an address wins',
  );
  const { spec } = await checked({ a: toB, b: toA });
  t.equal(withImpliedNeeds(spec, blueprints), spec, 'a second pass adds nothing');
});

t.test('wrong options are refused where they are', async (t) => {
  for (const [reference, message] of [
    [call('api', { prot: 80 }), /unknown key "prot".*"port"/],
    [call('api', { port: 0 }), /X\.port: expected/],
    [call('api', { port: 'http' }), /X\.port: expected/],
    [call('api', { protocol: 'udp' }), /X\.protocol: expected/],
    [call('api', { tls: true }), /"tls: true" is for PostgreSQL and Redis/],
    [call('api', { tls: 'yes' }), /X\.tls: expected/],
    [call('api', { tls: {} }), /serverName/],
    [call('api', { tls: { serverName: 'a verify none' } }), /serverName: expected a host name/],
    [call('api', { tls: { serverName: 'a', ca: '/a b' } }), /ca: expected system, cluster, or the path/],
    [call('api', { hostHeader: 'a\n' }), /hostHeader: expected a host name/],
    [call('api', { hostHeader: '%[src]' }), /hostHeader: expected a host name/],
    [call('api', { hostHeader: 'a', protocol: 'tcp' }), /"protocol: tcp" has no Host header/],
    [{ address: 'api', port: 9090 }, /"port" needs "via: proxy"/],
  ] as const)
    await t.rejects(checked({ shop: app({ X: reference }), api }), { message }, JSON.stringify(reference));
});

t.test('calls to one port need the same options on a node, and their number is limited', async (t) => {
  const named = call('api', { port: 8080, hostHeader: 'api.example' });
  await t.rejects(checked({ shop: app({ A: call('api'), B: named }), api }), {
    message:
      /port 8080 of "api" with { hostHeader: api.example }, but params.environment.A calls it with no options/,
  });
  const perNode = { n1: { environment: { A: named } } };
  await t.resolves(checked({ shop: app({ A: call('api') }, { perNode }), api }));
  const calling = (length: number) =>
    app(
      Object.fromEntries(Array.from({ length }, (_, port) => [`P${port}`, call('api', { port: port + 1 })])),
    );
  await t.resolves(checked({ shop: calling(100), api }));
  await t.rejects(checked({ shop: calling(101), api }), { message: /at most 100 ports of services/ });
});

t.test("KrakenD's own hosts become calls that keep their Host header and verified name", async (t) => {
  const host = ['https://Users.internal:8443', 'orders_v1/base', 'https://partner.example'];
  const { first } = await checked({
    gateway: gateway({
      configuration: { host: ['http://10.0.0.5:81'], endpoints: [{ backend: [{ host }, { host: null }] }] },
      hostServices: {
        'users.internal': { service: 'api', port: 8443, ca: 'cluster' },
        orders_v1: { service: 'api' },
        '10.0.0.5:81': { service: 'api', port: 81 },
      },
    }),
    api,
  });
  const url = (options: object, path = '') => ({ text: ['http://', call('api', options), path] });
  const tls = { serverName: 'Users.internal', ca: 'cluster' };
  const mapped = [
    url({ port: 8443, hostHeader: 'Users.internal:8443', tls }),
    url({ hostHeader: 'orders_v1' }, '/base'),
    'https://partner.example',
  ];
  t.strictSame(first?.params['configuration'], {
    host: [url({ port: 81, hostHeader: '10.0.0.5:81' })],
    endpoints: [{ backend: [{ host: mapped }, { host: null }] }],
  });
  t.match(first?.calls, { length: 3, 1: { service: 'api', port: 8443, tls } });
  t.equal(first?.joins?.length, 3);
});

t.test("KrakenD's preferSite applies to each way of naming a service", async (t) => {
  const { first } = await checked({
    gateway: gateway({
      preferSite: true,
      service: 'api',
      endpoints: [{ path: '/', backends: [{ urlPattern: '/', hosts: ['users'] }] }],
      hostServices: { users: { service: 'api', port: 81 } },
    }),
    api,
  });
  t.match(first?.calls, { length: 2, 0: { preferSite: true }, 1: { preferSite: true } });
});

t.test("mistakes in KrakenD's services are reported where the service is named", async (t) => {
  const withBackend = (backend: object) => ({
    endpoints: [{ path: '/', backends: [{ urlPattern: '/', ...backend }] }],
  });
  const mapping = (service: string, ...host: string[]) => ({
    configuration: { host },
    hostServices: { users: { service } },
  });
  const discovered = { endpoints: [{ backend: [{ host: ['users'], sd: 'dns' }] }] };
  for (const [params, path, message] of [
    [{ service: 'apj' }, 'service', /unknown service "apj".*"api"/],
    [withBackend({ service: 'apj' }), 'endpoints/0/backends/0/service', /unknown service/],
    [mapping('apj', 'users'), 'hostServices/users/service', /unknown service/],
    [mapping('api', 'user'), 'hostServices/users', /no backend has the host "users"/],
    [mapping('api', 'users', 'https://users'), 'hostServices/users/service', /same options/],
    [{ service: 'api', hosts: ['a:1'] }, 'service', /either service or hosts/],
    [withBackend({ service: 'api', hosts: ['a:1'] }), 'endpoints/0/backends/0/service', /either service/],
    [{ ...mapping('api'), configuration: discovered }, 'configuration/endpoints/0/backend/0/sd', /remove sd/],
  ] as const) {
    const problems = [{ path: `/services/gateway/params/${path}`, message }];
    t.match(await checked({ gateway: gateway(params), api }).catch((thrown) => thrown), { problems }, path);
  }
});

t.test('the proxy is suggested where it would spread the calls', async (t) => {
  const plain = { API: { address: 'api' } };
  const { warnings } = await checked({ shop: app(plain), api });
  const suggestion = /^services.shop.params.environment.API: .* one of 2 instances.* add "via: proxy"$/;
  for (const name of ['shop', 'api']) t.match(await warnings(name), { length: 1, 0: suggestion });
  t.strictSame(await warnings('other'), [], 'not with every change');
  const edge = { backends: { api: { servers: [{ address: plain.API }] } }, service: 'api' };
  for (const [why, services] of Object.entries({
    'one instance': { shop: app(plain), api: app({}, { nodes: ['n2'] }) },
    'an instance beside each caller': { shop: app(plain, { nodes: ['n2'] }), api },
    'no systemd': { shop: app(plain, { nodes: ['bare'] }), api },
    'only the host': { shop: app({ API: { host: 'api' } }), api },
    'a call': { shop: app({ API: call('api') }), api },
    'a load balancer': { shop: { blueprint: 'haproxy', nodes: ['n1'], params: edge }, api },
  }))
    t.strictSame(await (await checked(services)).warnings('shop'), [], why);
  const peers = { shop: app(plain), api: { blueprint: 'openldap', nodes: ['n2', 'n3'] } };
  const spec = parseSpec(JSON.stringify({ cluster: 'c', services: peers }), 's.yaml');
  t.strictSame(await callWarnings({ spec, blueprints }, nodes, new Set(['shop'])), [], 'peers');
});

t.test('a call to a port that only listens on loopback gets a warning', async (t) => {
  const warningsOf = async (params: object) =>
    (await checked({ shop: app({ X: call('gateway') }), gateway: gateway(params) })).warnings();
  t.match(await warningsOf({ configuration: { listen_ip: '127.0.0.1' } }), [
    /^shop calls port 8080 of gateway .* only listens for it on 127.0.0.1/,
  ]);
  t.strictSame(await warningsOf({ listenOn: 'node' }), []);
});
