import t from 'tap';
import { builtinBlueprintsDir } from '../blueprint-loader/blueprint-directory.js';
import { loadBlueprints } from '../blueprint-loader/load-blueprints.js';
import { extraTimeOf } from '../manifest/time-limits.js';
import { parseSpec } from '../spec/parse-spec.js';
import { sharedUserWarnings } from '../spec-checks/shared-users.js';
import { compileManifest } from './compile-manifest.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const release = { url: 'https://downloads.example/shop.tar', sha256: 'a'.repeat(64) };
const shop = {
  blueprint: 'app',
  nodes: ['a'],
  params: {
    ...release,
    command: ['./web'],
    port: 80,
    surgePort: 8081,
    healthPath: '/up',
    environment: { A: '1', B: '1' },
  },
  tasks: {
    migrate: { command: ['./migrate'], beforeRollout: true },
    clean: { command: ['./clean'], schedule: '@daily' },
  },
};
const parse = (worker: object, base: object = {}) =>
  parseSpec(
    JSON.stringify({
      cluster: 'c',
      services: { worker: { extends: 'shop', ...worker }, shop: { ...shop, ...base } },
    }),
    'c.yaml',
  );
const on = (name: string, worker: object, base?: object) =>
  compileManifest({
    spec: parse(worker, base),
    blueprints,
    clusterId: 'c',
    revision: 1,
    node: { name, site: 's' },
  }).services;

t.test('a worker gets the release and the variables, and comes after its application', async (t) => {
  t.strictSame(parse({ params: { command: ['./work'], environment: { B: '2' } } }).services['worker'], {
    extends: 'shop',
    blueprint: 'app',
    nodes: ['a'],
    needs: ['shop'],
    params: { ...release, command: ['./work'], environment: { A: '1', B: '2' } },
  });
  t.same(
    on('a', {}).map(({ name, tasks = [] }) => `${name} ${tasks.length}`),
    ['shop 2', 'worker 0'],
  );
  t.equal(parse({}, { count: 2 }).services['worker']?.count, 2);
  t.equal(parse({ nodes: ['b'] }, { count: 2 }).services['worker']?.count, undefined);
  t.same(
    sharedUserWarnings(parse({}, { params: { user: 'shop' } }), blueprints, [{ name: 'a', site: 's' }]),
    [],
  );
});

t.test("on each node, a worker's values override those that the application has there", async (t) => {
  const base = { perNode: { a: { environment: { A: 'a', B: 'a' }, user: 'web', port: 81 } } };
  const { environment, user, port } =
    on('a', { params: { environment: { B: '2' }, user: 'own' } }, base)[1]?.params ?? {};
  t.same([environment, user, port], [{ A: 'a', B: '2' }, 'own', 0]);
  t.same(on('a', { perSite: { s: { environment: { B: 's' } } } })[1]?.params['environment'], {
    A: '1',
    B: 's',
  });
  t.throws(
    () => parse({ perSite: { s: { user: 'x' } } }, base),
    /sets "user" in perSite, the other in perNode/,
  );
  t.equal(
    parse({ params: { url: 'https://other.example/' } }).services['worker']?.params?.['sha256'],
    undefined,
  );
});

t.test('a wrong "extends" is refused at its place', async (t) => {
  t.throws(() => parse({ extends: 'shpo' }), /c\.yaml:1:\d+.*unknown service "shpo".*shop/);
  t.throws(() => parse({ extends: 'constructor' }), /unknown service/);
  t.throws(() => parse({ extends: 'worker' }), /can't extend itself/);
  t.throws(() => parse({}, { extends: 'worker' }), /extends another service/);
  t.throws(() => parse({}, { blueprint: 'nginx' }), /only "app" and "container"/);
  t.throws(() => parse({ blueprint: 'container' }), /Leave "blueprint" out/);
});

t.test("on its own node, a worker awaits the application's migration", async (t) => {
  const tasks = (params: object) => on('b', { nodes: ['b'], params })[0]?.tasks;
  const migration = { ...on('a', {})[0]?.tasks?.[0], oldVersionWorks: true };
  t.same(tasks({ environment: { C: '1' } }), [{ ...migration, owner: { service: 'shop', mayRun: true } }]);
  t.match(tasks({ environment: { A: 'another database' } }), [{ owner: { mayRun: false } }]);
  t.equal(tasks({ ...release, sha256: 'b'.repeat(64) }), undefined);
});

t.test('deadlines only grow by what parameters ask for', async (t) => {
  const minutes = (params: object, base?: object) => extraTimeOf(on('a', { params }, base)) / 60_000;
  t.equal(minutes({ stopTimeout: '90s' }), 0);
  t.equal(minutes({ stopTimeout: '1h30m', startTimeout: '5m' }), 190);
  t.equal(minutes({ startTimeout: '5m', port: 90, surgePort: 9000 }), 20);
  t.equal(minutes({ prepare: ['make'] }), 15);
  const container = { blueprint: 'container', params: { image: 'registry.example/shop:1' } };
  t.equal(minutes({ stopTimeout: '1h' }, container), 120);
});

t.test('agents get plain durations and single packages', async (t) => {
  const { health, process, steps = [] } = on('a', { params: { packages: ['git', 'make'] } })[1] ?? {};
  t.same([health?.deadline, process?.stopTimeout], ['1m', '30s']);
  const step = (name: string) => steps.find(({ id }) => id === name);
  t.match(step('packages-2'), { name: 'make', isPreparation: true });
  t.match(step('prepare'), { timeout: '15m', isPreparation: true });
  t.notOk(step('package')?.isPreparation ?? step('environment')?.isPreparation);
});

t.test('an application or a container can give its health check more time', async (t) => {
  for (const base of [{}, { blueprint: 'container', params: { image: 'registry.example/shop:1' } }]) {
    const services = on('a', { params: { healthTimeout: '9s' } }, base);
    t.same(
      services.map(({ health }) => health?.timeout),
      ['2s', '9s'],
    );
  }
});

t.test('"restore: safe" covers migrations, except one that denies it', async (t) => {
  const { migrate } = shop.tasks;
  const tasks = { migrate, drop: { ...migrate, oldVersionWorks: false } };
  const works = (restore: string) =>
    on('a', {}, { tasks, params: { ...shop.params, restore } })[0]?.tasks?.map(
      (task) => task.oldVersionWorks,
    );
  t.same(works('auto'), [false, false]);
  t.same(works('safe'), [true, false]);
});
