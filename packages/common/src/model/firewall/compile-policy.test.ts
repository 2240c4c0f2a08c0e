import t from 'tap';
import { builtinBlueprintsDir, loadBlueprints, parseSpec, parseYaml } from '../../index.js';
import { admittingLine } from './advice.js';
import { checkEnforcement, firewallMistakes } from './check-firewall.js';
import { compilePolicy, type LiveVersion, policyKey, versionsIn } from './compile-policy.js';
import { type Exposures, runningExposures } from './exposure.js';
import { policyFor, portRule, publicPortsOf, type ServiceAccess } from './policy.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const nodes = ['n1', 'n2', 'n3'].map((name, index) => ({ name, site: 's', address: `10.0.0.${index + 1}` }));
type Services = Readonly<Record<string, object>>;

function textOf(services: Services): string {
  const placed = Object.entries(services).map(([name, one]) => [name, { nodes: ['n1'], ...one }]);
  return JSON.stringify({ cluster: 'c', services: Object.fromEntries(placed) });
}

const contentOf = (services: Services) => ({ spec: parseSpec(textOf(services), 'cluster.yaml'), blueprints });
const app = (port: number, environment: object = {}) => ({ blueprint: 'app', params: { port, environment } });
const balancer = (service: string) => ({ blueprint: 'haproxy', params: { service } });
const call = (address: string) => ({ address, via: 'proxy' });
const rolling = (services: Services, ...names: string[]): LiveVersion[] =>
  names.map((name) => ({ name, content: contentOf(services), isGood: false }));

async function compile(services: Services, before: Exposures = {}, more: LiveVersion[] = []) {
  const { policy, exposures } = await compilePolicy(
    [...versionsIn(contentOf(services)), ...more],
    before,
    nodes,
  );
  const of = (service: string) => policy.services.find(({ name }) => name === service) as ServiceAccess;
  const ruleAt = (service: string, port: number, name = 'undeclared') =>
    portRule(
      of(service),
      of(service).ports.find((one) => one.port === port) ?? { name, protocol: 'tcp', port },
    );
  const open = policy.services.flatMap((one) => publicPortsOf(one).map(({ port }) => `${one.name} ${port}`));
  return { policy, exposures, of, ruleAt, open };
}

t.test('only the ways in are public, and stores never are', async (t) => {
  const { of, open, ruleAt } = await compile({
    ...{ lb: balancer('shop'), shop: app(3000, { API: call('api') }), api: app(4000), wiki: app(5000) },
    ...{ db: { blueprint: 'postgresql' }, cache: { blueprint: 'redis' }, ldap: { blueprint: 'openldap' } },
    ...{ sso: { blueprint: 'keycloak' }, login: { blueprint: 'oauth2-proxy', params: { keycloak: 'sso' } } },
    vip: { blueprint: 'keepalived', needs: ['wiki'], params: { service: 'wiki', addresses: ['10.0.0.99'] } },
    jobs: { extends: 'wiki', params: { command: ['./work'] } },
  });
  t.strictSame(open, ['lb 80', 'login 4180', 'sso 8443', 'wiki 5000']);
  t.strictSame(ruleAt('shop', 3000)?.services, ['lb', 'shop']);
  t.strictSame(ruleAt('shop', 9100)?.services, ['lb', 'shop'], 'a port that its blueprint lacks');
  t.ok(ruleAt('lb', 9181, 'admin'));
  t.strictSame(
    [of('shop').foreign, of('wiki').foreign],
    [['10.0.0.99'], []],
    'a floating address leads only to its service',
  );
});

t.test('every declared link is admitted', async (t) => {
  const { of, ruleAt } = await compile({
    ...{
      db: { blueprint: 'postgresql', nodes: ['n2'] },
      cache: { blueprint: 'redis' },
      api: { ...app(4000), nodes: ['n2'] },
    },
    tunnel: { blueprint: 'redis-client', nodes: ['n3'], params: { service: 'cache' } },
    shop: {
      ...app(3000, { DB: call('db'), CACHE: { url: ['redis://:', 'x', '@127.0.0.1:16379/0'] } }),
      needs: ['api'],
    },
    jobs: { extends: 'shop', nodes: ['n3'], params: { command: ['./work'] } },
    queue: { ...app(3001), nodes: ['n3'], needs: ['cache'] },
    apart: {
      ...app(3002, { OWN: 'localhost:4000', OTHER: 'n3:4000', VERSION: '1.2:4000.1' }),
      nodes: ['n3'],
    },
    old: {
      blueprint: 'adopted-nginx',
      params: { files: { '/etc/nginx/a': 'proxy_pass http://10.0.0.2:4000;' } },
    },
    named: app(3003, { API: 'http://n2.example.org:4000/' }),
    dns: { blueprint: 'dns-failover', params: { service: 'api' } },
  });
  t.strictSame(of('api').linked, ['api', 'dns', 'jobs', 'named', 'old', 'shop']);
  t.strictSame(of('cache').linked, ['cache', 'jobs', 'queue', 'shop', 'tunnel']);
  t.strictSame(ruleAt('tunnel', 16_379, 'tunnel')?.services, ['jobs', 'queue', 'shop', 'tunnel']);
  t.strictSame(ruleAt('db', 5432)?.services, ['db', 'jobs', 'shop']);
  t.strictSame(ruleAt('db', 8008)?.services, ['db'], "a caller doesn't reach Patroni");
  t.equal(of('old'), undefined, 'an adopted service has no rules');
});

t.test('the settings open ports, admit networks and narrow the main port', async (t) => {
  const office = '192.0.2.9/24';
  const { open, ruleAt } = await compile({
    db: { blueprint: 'postgresql', reachableFrom: 'all', publicPorts: [{ port: 8009, from: ['10.9.0.1'] }] },
    cache: { blueprint: 'redis', reachableFrom: [office, 'wiki'] },
    wiki: { ...app(5000), publicPorts: [] },
    shop: { ...app(3000), reachableFrom: 'balancers', publicPorts: [3000] },
    ...{ lb: balancer('shop'), jobs: { ...app(0), needs: ['shop'] } },
  });
  t.strictSame(open, ['db 5432', 'lb 80']);
  t.strictSame([ruleAt('db', 8009)?.networks, ruleAt('db', 8008)?.networks], [['10.9.0.1/32'], []]);
  t.strictSame(ruleAt('cache', 6379), {
    services: ['cache', 'wiki'],
    networks: ['192.0.2.0/24'],
    tolerates: 'nobody',
  });
  t.strictSame(ruleAt('cache', 26_379)?.networks, []);
  t.strictSame(ruleAt('shop', 3000)?.services, ['lb', 'shop']);
});

t.test('a closed port opens only by a line', async (t) => {
  const { exposures } = await compile({ lb: balancer('shop'), shop: app(3000) });
  t.strictSame((await compile({ shop: app(3000) }, exposures)).open, []);
  t.strictSame((await compile({ shop: { ...app(3000), reachableFrom: 'all' } }, exposures)).open, [
    'shop 3000',
  ]);
});

t.test('during a rollout, both versions are admitted, and nothing closes', async (t) => {
  const before = { shop: app(3000, { API: call('api') }), api: app(4000), wiki: app(5000) };
  const after = {
    ...before,
    shop: { ...app(3000), nodes: ['n2'] },
    lb: balancer('wiki'),
    blog: app(6000),
    front: balancer('blog'),
  };
  const { exposures } = await compile(before);
  const during = await compile(before, exposures, rolling(after, 'shop', 'lb', 'blog', 'front'));
  t.strictSame(
    [during.of('api').linked, during.policy.nodes['shop']],
    [
      ['api', 'shop'],
      [['n1'], ['n2']],
    ],
  );
  t.strictSame(
    during.open,
    ['front 80', 'lb 80', 'shop 3000', 'wiki 5000'],
    'a new backend is closed from its start',
  );
  t.strictSame((await compile(after, during.exposures)).open, ['front 80', 'lb 80', 'shop 3000']);
});

t.test('what was running records, and what was closed stays closed meanwhile', async (t) => {
  const services = {
    ...{
      lb: balancer('shop'),
      shop: { ...app(3000), reachableFrom: 'balancers' },
      db: { blueprint: 'postgresql' },
    },
    ...{ cache: { blueprint: 'redis', publicPorts: [] }, fresh: { blueprint: 'openldap' } },
  };
  const { ruleAt } = await compile(services, runningExposures(['lb', 'shop', 'db', 'cache']));
  t.strictSame(
    [ruleAt('db', 5432), ruleAt('cache', 6379), ruleAt('shop', 3000), ruleAt('fresh', 389)].map(
      (rule) => rule?.tolerates,
    ),
    ['anyone', 'nodes', 'neighbors', 'nobody'],
  );
  const { exposures } = await compile({ web: { blueprint: 'adopted-nginx' }, lb: balancer('web') });
  const taken = await compile({ web: { blueprint: 'nginx' }, lb: balancer('web') }, exposures);
  t.equal(taken.of('web').recording, 'anyone', 'so does what takes over an adopted program');
});

t.test('a node gets its own services, and those that admit one of them', async (t) => {
  const { policy } = await compile({
    lb: balancer('shop'),
    shop: app(3000, { API: call('api') }),
    api: app(4000),
    wiki: app(5000),
  });
  const part = policyFor(new Set(['shop']), policy);
  t.strictSame(
    [part.services.map(({ name }) => name), Object.keys(part.nodes).sort()],
    [
      ['api', 'shop'],
      ['api', 'lb', 'shop'],
    ],
  );
});

t.test("a release keeps the policy's key, unless it changes a link or a port", async (t) => {
  const before = { shop: app(3000, { A: '1' }), api: app(4000) };
  const keyWith = async (shop: object) =>
    policyKey([...versionsIn(contentOf(before)), ...rolling({ ...before, shop }, 'shop')]);
  const key = await policyKey(versionsIn(contentOf(before)));
  t.equal(await keyWith(app(3000, { A: '2' })), key);
  t.equal(await keyWith(app(3000, { A: 'shop@sha256:4000af' })), key, 'a digest is no address');
  for (const shop of [
    app(3001),
    app(3000, { A: call('api') }),
    app(3000, { A: 'n1:4000' }),
    { ...before.shop, publicPorts: [] },
  ])
    t.not(await keyWith(shop), key);
});

t.test('the advised line admits its client, and closes no public port', async (t) => {
  const services = { lb: balancer('shop'), shop: app(3000), db: { blueprint: 'postgresql' }, jobs: app(0) };
  const before = await compile(services);
  for (const [service, portName, port] of [
    ['lb', 'admin', 9181],
    ['shop', 'http', 3000],
    ['db', 'patroni', 8008],
  ] as const)
    for (const who of [
      { caller: 'jobs', address: '' },
      { caller: '', address: 'fd00::7' },
    ]) {
      const visitor = {
        service,
        portName,
        port,
        protocol: 'tcp',
        ...who,
        outcome: 'refused',
        lastAt: 0,
      } as const;
      const line = admittingLine(visitor, before.of(service), undefined);
      const [, owner = '', setting = ''] = /^in services\.(\w+), add to (.*)$/.exec(line) ?? [];
      const changed = { ...Object(services)[owner], ...Object(parseYaml(setting, 'line').value) };
      const after = await compile({ ...services, [owner]: changed }, before.exposures);
      const rule = after.ruleAt(service, port, portName);
      t.ok(who.caller ? rule?.services.includes('jobs') : rule?.networks.includes('fd00::7/128'), line);
      t.strictSame(after.open, before.open);
    }
});

t.test('a name or network that means nothing is refused', async (t) => {
  const shop = {
    ...app(3000),
    reachableFrom: ['wikki', '10.0.0.0/33'],
    publicPorts: [{ port: 1, from: ['office'] }],
  };
  t.match(firewallMistakes(contentOf({ shop, wiki: app(5000) }), []), [
    { key: 'reachableFrom', message: /"wikki" is neither .*wiki/ },
    { key: 'reachableFrom', message: /"10.0.0.0\/33" is neither/ },
    { key: 'publicPorts', message: /found "office"/ },
  ]);
});

t.test("a setting is refused on a node that can't enforce it", async (t) => {
  const keysOf = (more: object) =>
    firewallMistakes(contentOf({ shop: { ...app(3000), ...more } }), nodes).map(({ key }) => key);
  t.strictSame([{ publicPorts: [] }, { reachableFrom: 'callers' }, { reachableFrom: 'all' }].map(keysOf), [
    ['publicPorts'],
    ['reachableFrom'],
    [],
  ]);
});

t.test("a node that can't close ports takes no new service that needs it", async (t) => {
  const check = (shop: object, address = '10.0.0.1', isRunning = false) => {
    const services = { lb: balancer('shop'), shop: { blueprint: 'nginx', ...shop } };
    return checkEnforcement(
      contentOf(services),
      [{ name: 'n1', site: 's', address }],
      () => isRunning,
      parseYaml(textOf(services), 'f'),
    );
  };
  await t.rejects(check({}), { message: /services.shop: .*n1 can't enforce that.*reachableFrom: all/ });
  await t.resolves(check({ reachableFrom: 'all' }));
  await t.resolves(check({}, '127.0.0.2'), 'a trial on one machine');
  await t.resolves(check({}, '10.0.0.1', true), 'it runs there already');
});
