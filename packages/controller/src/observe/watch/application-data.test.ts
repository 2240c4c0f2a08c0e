import { builtinBlueprintsDir, compileManifest, loadBlueprints, parseSpec, ShoalError } from '@shoal/common';
import t from 'tap';
import { policyOf } from '../../fleet/rollout/policy.js';
import { beginRollout, type RolloutNode } from '../../fleet/rollout/state.js';
import { ChangeWatch, type ChangeWatchDeps } from './change-watch.js';
import { Topology } from './topology.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const places = ['a', 'b'].map((name) => ({ name, site: 'default' }));
type Place = (typeof places)[number];

const app = (version: number, params: object = {}) => ({
  blueprint: 'app',
  nodes: 'all',
  params: { url: 'https://downloads.example/shop', sha256: `${version}`.repeat(64), port: 80, ...params },
});
const container = (version: number, params: object = {}) => ({
  blueprint: 'container',
  nodes: 'all',
  params: { image: `registry.example/shop:${version}`, ...params },
});

interface Cluster {
  readonly others?: object;
  /** The directory with files on node b, or why that is unknown. */
  readonly onB?: string | Error;
  readonly isOld?: boolean;
  /** The revisions that don't compile for node b. */
  readonly uncompiled?: readonly number[];
}

/** Why revision 1 isn't restored. `shop`: that service in the revisions 1 and 2. */
function obstacle(shop: (revision: number) => object, { others, onB, isOld, uncompiled }: Cluster = {}) {
  const content = (revision: number) => {
    const text = JSON.stringify({ cluster: 'c', services: { shop: shop(revision), ...others } });
    return { spec: parseSpec(text, 'cluster.yaml'), blueprints };
  };
  const at = (node: Place, revision: number) =>
    node.name === 'b' && uncompiled?.includes(revision)
      ? new ShoalError('spec-invalid', 'no')
      : { manifest: compileManifest({ ...content(revision), clusterId: 'c', node, revision }) };
  const ask = (node: string) => ({
    request(_: string, { directories }: { directories: string[] }) {
      if (node === 'b' && onB instanceof Error) throw onB;
      return { directory: directories.find((path) => node === 'b' && path === onB) ?? '', error: '' };
    },
  });
  const deps = {
    nodes: {
      ask,
      places: () => places,
      place: (name: string) => places.find((one) => one.name === name),
      connection: () => ({}),
      measured: () => null,
    },
    manifests: { at },
    rollouts: {},
    changed: new Set(Object.keys(content(2).spec.services)),
    old: new Topology(content(1)),
    topology: new Topology(content(2)),
    restoresApplications: !isOld,
  };
  const nodes = places.map(({ name }) => ({ node: name, batch: 1, status: 'succeeded' }) as RolloutNode);
  const state = { ...beginRollout({ revision: 2, from: 1, at: 0, policy: policyOf() }), nodes };
  return new ChangeWatch(2, deps as unknown as ChangeWatchDeps).obstacle(state);
}

const home = '/var/lib/shoal-app/shop';
const volumes = [{ name: 'data', path: '/data' }];
const db = container(1, { volumes, port: 5432 });
const tasks = { migrate: { command: ['./migrate'], beforeRollout: true, oldVersionWorks: true } };

t.test('an application is restored if its lasting directories are empty on every node', async (t) => {
  t.equal(await obstacle(app), undefined);
  t.equal(await obstacle(app, { onB: home }), `shop has files in ${home} on b`);
  const formerly = (n: number) => app(n, { writablePaths: n === 1 ? ['/srv/up'] : [] });
  t.equal(await obstacle(formerly, { onB: '/srv/up' }), 'shop has files in /srv/up on b');
  const onlyOnA = (n: number) => ({ ...app(1), perNode: { a: { port: 80 + n } } });
  t.match(await obstacle(onlyOnA, { onB: home }), 'on b');
});

t.test('what is unknown prevents a restore', async (t) => {
  t.equal(await obstacle(app, { onB: new Error('too old') }), 'shop may have data on b: too old');
  for (const uncompiled of [[1, 2], [1], [2]])
    t.equal(await obstacle(app, { uncompiled }), "the configuration of b can't be compiled");
  for (const environment of [{ DB_HOST: 'db.example' }, { STORE: 'postgres://db.example/shop' }])
    t.match(await obstacle((n) => app(n, { environment })), /^shop may use a database, .* (DB_HOST|STORE)$/);
});

t.test('so does a migration, but only if it has run', async (t) => {
  t.equal(await obstacle((n) => ({ ...app(n), tasks })), 'the task migrate of shop has run');
  t.equal(await obstacle((n) => ({ ...app(1, { port: 80 + n }), tasks })), undefined);
});

t.test('so does the data of a service that it refers to, also through others', async (t) => {
  const using = (address: string) => (n: number) => app(n, { environment: { PEER: { address } } });
  const refers = 'shop refers to db, which has data';
  t.equal(await obstacle(using('db'), { others: { db } }), refers);
  t.equal(await obstacle((n) => ({ ...container(n), needs: ['db'] }), { others: { db } }), refers);
  const lb = { blueprint: 'haproxy', nodes: ['a'], params: { service: 'api' } };
  t.equal(await obstacle(using('lb'), { others: { lb, api: using('db')(1), db } }), refers);
  const others = { lb, api: app(1), db };
  t.equal(await obstacle(using('lb'), { others }), undefined);
  t.match(await obstacle(using('lb'), { others, onB: '/var/lib/shoal-app/api' }), 'api, which has files');
});

t.test('the declaration of the bad version decides, also in an older cluster', async (t) => {
  const declaring = (revision: number, restore: string) => (n: number) => ({
    ...app(n, n === revision ? { restore } : {}),
    needs: ['db'],
    tasks,
  });
  const cluster = { others: { db }, onB: home, isOld: true };
  t.equal(await obstacle(declaring(2, 'safe'), cluster), undefined);
  t.match(await obstacle(declaring(1, 'safe'), cluster), 'may have data');
  t.equal(await obstacle((n) => container(n, { volumes, restore: 'safe' })), undefined);
  t.equal(await obstacle((n) => app(n, { restore: 'unsafe' })), 'shop has "restore: unsafe"');
});

t.test('an older cluster has to opt in, and volumes and peers are data everywhere', async (t) => {
  t.match(await obstacle(app, { isOld: true }), 'remove "apply.restoreApplications');
  t.equal(
    await obstacle((n) => ({ ...container(n), needs: ['db'] }), { others: { db }, isOld: true }),
    undefined,
  );
  const redis = (n: number) => ({
    blueprint: 'redis',
    nodes: ['a', 'b'],
    params: { listenPort: 6000 + n, certificate: { certificate: 'redis' }, password: 'x'.repeat(32) },
  });
  for (const isOld of [true, false]) {
    t.match(await obstacle((n) => container(n, { volumes }), { isOld }), 'has data');
    t.equal(
      await obstacle((n) => container(n, { volumes: [{ tmpfs: '1MiB', path: '/d' }] }), { isOld }),
      undefined,
    );
    t.equal(await obstacle(redis, { isOld }), 'that would touch shop, which has data');
  }
});
