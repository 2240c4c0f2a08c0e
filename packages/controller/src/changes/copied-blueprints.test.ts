import {
  type BlueprintSet,
  balancersOf,
  blueprintFilesOf,
  builtinBlueprintsDir,
  compileManifest,
  createBlueprintSet,
  kindOf,
  type LoadedBlueprint,
  loadBlueprints,
  manifestHash,
  manifestInbound,
  originOf,
  ProtectedNetworks,
  parseSpec,
  readBlueprintFolder,
  type ServiceSpec,
  specInbound,
  withImplied,
  withKind,
} from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { oldBlueprints } from '@shoal/common/testing/old-blueprints';
import t from 'tap';
import { admin } from '../controller.test.support.js';
import { countedCluster } from './counts.test.support.js';

const builtIn = await loadBlueprints([builtinBlueprintsDir()]);
const needsHistory = needs('git', 'git-history');
const [secret, certificate] = [{ secret: 'password' }, { certificate: 'all' }];
const on = (node: string, blueprint: string, params: object = {}) =>
  ({ blueprint, nodes: [node], params }) as ServiceSpec;
const routes = {
  backends: { wiki: { service: 'wiki', port: 8080 }, sso: { service: 'sso', port: 4180 } },
  sites: [{ hosts: ['wiki.example'], tls: certificate, backend: 'wiki', login: { backend: 'sso' } }],
};
const passwords = { databasePassword: secret, adminPassword: secret, automationSecret: secret };
const login = {
  lb: on('a', 'haproxy', routes),
  sso: on('a', 'oauth2-proxy', { keycloak: 'id', realm: 'staff' }),
  id: on('b', 'keycloak', {
    publicUrl: 'https://id.example',
    certificate,
    ...passwords,
    realms: { staff: {} },
  }),
  wiki: on('b', 'app', { package: 'wiki', command: ['/usr/bin/wiki'], port: 8080, user: 'wiki' }),
};
const services: Readonly<Record<string, ServiceSpec>> = {
  ...login,
  lb2: on('c', 'nginx-lb', routes),
  cron: on('b', 'app', { package: 'wiki', command: ['/usr/bin/cron'], port: 8090, user: 'wiki' }),
  box: on('d', 'container', {
    image: `registry.example/box@sha256:${'a'.repeat(64)}`,
    environment: { A: 'b' },
  }),
  web: on('d', 'nginx', { listenPort: 8081 }),
  api: on('d', 'krakend', { listenPort: 8082 }),
  bans: on('a', 'blocklist', { allow: ['192.0.2.0/24'] }),
  vip: on('a', 'keepalived', { addresses: ['198.51.100.7'], service: 'lb' }),
  dns: on('a', 'dns-failover', { service: 'lb', names: ['wiki.example'], command: '/bin/true' }),
  keys: on('a', 'jwks', { signingKey: { signingKey: 'api' }, path: '/srv/keys.json' }),
  share: on('c', 'files', {
    certificate,
    folders: { docs: { path: '/srv/docs', shared: true, owner: 'wiki' } },
  }),
  db: on('c', 'postgresql', { certificate, databases: { wiki: { password: secret } } }),
  ldap: on('c', 'openldap', { certificate, suffix: 'dc=example', adminPassword: secret }),
  cache: on('c', 'redis', { certificate, password: secret }),
  toldap: on('b', 'openldap-client', { service: 'ldap', certificate }),
  tocache: on('b', 'redis-client', { service: 'cache', certificate }),
  ...Object.fromEntries(
    ['haproxy', 'nginx', 'krakend'].map((program) => [
      `old-${program}`,
      on('e', `adopted-${program}`, { files: { [`/etc/${program}/main`]: { content: '' } } }),
    ]),
  ),
};
const nodes = [...'abcde'].map((name, index) => ({ name, site: 'here', address: `10.0.0.${index + 1}` }));
const secrets = { password: '1', 'sso.oauth2-cookie': '1', 'sso.oauth2-client': '1' };

function specText(all: object): string {
  const create = { secrets: ['password'], certificates: { all: { hosts: ['*.internal', 'wiki.example'] } } };
  const spec = {
    cluster: 'shoal',
    rollout: { watch: '0s' },
    create,
    signingKeys: { api: {} },
    services: all,
  };
  return JSON.stringify(spec, null, 1);
}

const copied = (text: string): string => text.replaceAll('"blueprint": "', '$&copy-of-');
const renamed = (blueprint: LoadedBlueprint): LoadedBlueprint => ({
  ...blueprint,
  name: `copy-of-${blueprint.name}`,
});
const withoutPrefix = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value).replaceAll('copy-of-', ''));

/** What follows from a spec for its nodes. */
async function effects(text: string, blueprints: BlueprintSet): Promise<unknown> {
  const spec = withImplied(parseSpec(text, 'cluster.yaml'), blueprints);
  const onNodes = nodes.map(async (node) => {
    const manifest = compileManifest({ spec, blueprints, node, secrets, clusterId: 'c', revision: 1 });
    return {
      services: manifest.services.map(({ kind: _, steps: __, ...service }) => service),
      inbound: [
        await specInbound(spec, blueprints, nodes)(node),
        await manifestInbound(manifest, node, nodes),
      ],
      neverBanned: new ProtectedNetworks({ members: [], ...manifest }).all.map(({ why }) => why),
    };
  });
  const balancers = balancersOf({ spec, blueprints }, nodes).map(({ service }) => service);
  return withoutPrefix([balancers, await Promise.all(onNodes)]);
}

t.test('a renamed copy of each version compiles like its original', async (t) => {
  const old = needsHistory ? [] : await oldBlueprints();
  for (const original of [...old, ...builtIn.list()]) {
    const { name, version, parameters } = original;
    const copy = withKind(renamed(original));
    t.strictSame([kindOf(copy), originOf(copy)?.adapter], [kindOf(original), originOf(original)?.adapter]);
    const [key, service] = Object.entries(services).find(([, { blueprint }]) => blueprint === name) ?? [];
    if (key === undefined) throw new Error(`no service uses ${name}`);
    // Load balancers without access rules get a plain backend.
    const isPlain = kindOf(original) === 'load-balancer' && !JSON.stringify(parameters).includes('"login"');
    const given = isPlain ? { service: 'wiki', port: 8080, backendPort: 8080 } : service?.params;
    const params = Object.fromEntries(Object.entries(given ?? {}).filter(([one]) => one in parameters));
    const blueprints = createBlueprintSet([...builtIn.list(), original, copy]);
    const using = (blueprint: string) =>
      effects(specText({ ...services, [key]: { ...service, params, blueprint } }), blueprints);
    t.strictSame(await using(copy.name), await using(`${name}@${version}`), `${name}@${version}`);
  }
});

t.test(
  'copies in a revision of 0.3.0 keep the hashes that it gave them',
  { skip: needsHistory },
  async (t) => {
    const stored = await oldBlueprints('haproxy@1.6.0', 'oauth2-proxy@1.1.0', 'keycloak@1.2.0', 'app@1.1.0');
    const blueprints = createBlueprintSet([...stored, ...stored.map(renamed)]);
    const texts = [specText({ ...login, lb: on('a', 'copy-of-haproxy', routes) }), copied(specText(login))];
    const hashes = texts.flatMap((text) => {
      const spec = withImplied(parseSpec(text, 'cluster.yaml'), blueprints);
      const sources = { spec, blueprints, secrets, clusterId: 'c', revision: 1 };
      return nodes
        .slice(0, 2)
        .map((node) => manifestHash(compileManifest({ ...sources, node })).slice(0, 12));
    });
    t.strictSame(hashes, ['176f4e4f6a4e', 'fb0766f0520f', 'be1df6c1d041', 'a37afcd192a5']);
  },
);

t.test('uploaded copies are checked and planned like their originals', async (t) => {
  const cluster = await countedCluster(t, Object.fromEntries(nodes.map(({ name, site }) => [name, site])));
  const { planner, library } = cluster.controller.parts;
  for (const name of new Set(builtIn.list().map((one) => one.name))) {
    const texts = Object.fromEntries((await readBlueprintFolder(`${builtinBlueprintsDir()}/${name}`)).texts);
    if (name === 'app') {
      // This cluster has an `app` 9.0.0 of its own, which hides the built-in one.
      texts['blueprint.yaml'] = texts['blueprint.yaml']?.replace(/^version: .*/m, 'version: 9.1.0') ?? '';
      await library.add(blueprintFilesOf(texts, 'upload'), admin);
    }
    const definition = texts['blueprint.yaml']?.replace(/^name: /m, '$&copy-of-') ?? '';
    await library.add(blueprintFilesOf({ ...texts, 'blueprint.yaml': definition }, 'upload'), admin);
  }
  const plan = (spec: string) => planner.plan({ spec, file: 'cluster.yaml', onNodes: false }, admin);
  // An image would be looked up in its registry.
  const valid = {
    ...services,
    box: undefined,
    worker: { extends: 'wiki', params: { command: ['/bin/w'], port: 0 } },
  };
  const expected = await plan(specText(valid));
  t.match(expected.warnings.join(), 'run as the user wiki');
  t.strictSame(withoutPrefix(await plan(copied(specText(valid)))), withoutPrefix(expected));

  const site = { ...routes.sites[0], login: { backend: 'wiki' } };
  const mistakes = [
    [{ lb: on('a', 'haproxy', { ...routes, sites: [site] }) }, /expected oauth2-proxy/],
    [{ sso: on('a', 'oauth2-proxy', { keycloak: 'id', realm: 'other' }) }, /has no realm "other"/],
    [{ more: { extends: 'web', nodes: ['b'] } }, /only "app" and "container" can be extended/],
  ] as const;
  for (const [change, message] of mistakes) {
    const text = specText({ ...valid, ...change });
    for (const spec of [text, copied(text)]) await t.rejects(plan(spec), { message });
  }
});

t.test('a copy of container passes on its image', async (t) => {
  const text = copied(specText({ box: services['box'], worker: { extends: 'box' } }));
  t.strictSame(parseSpec(text, 'cluster.yaml').services['worker']?.params, services['box']?.params);
});
