import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { getOrAdd } from '@shoal/common';
import t from 'tap';
import { catalog } from './catalog.js';
import { dependents, importGraph } from './imports.js';
import { root, sourceFiles } from './repository.js';
import { isBelow, selectFiles } from './select.js';
import { subjects } from './subjects.js';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const sources = sourceFiles();
const project = { files: catalog(sources, []), graph: importGraph(sources, read), subjects };
const usersOf = dependents(project.graph);
const isLabTest = (path: string): boolean => /^test\/lab\/.*\.test\.ts$/.test(path);

const selections = new Map<string, ReturnType<typeof selectFiles>>();

/** The names of the lab's files that a change selects. */
function labFor(changed: string): string[] {
  const { nearest, further } = getOrAdd(selections, changed, () => selectFiles([changed], project));
  return [...nearest, ...further]
    .filter(({ kind }) => kind === 'lab')
    .map(({ path }) => basename(path, '.test.ts'));
}

t.test('a change selects the labs of its subject, and no others', async (t) => {
  t.strictSame(labFor('blueprints/redis/blueprint.yaml'), [
    'apps-actions',
    'data-backups',
    'data-off-site',
    'data-restore-stores',
    'directory-cluster',
    'directory-redis',
    'locations-nat',
    'outage-expired',
    'outage-new-clients',
    'outage-removed-peers',
    'postgresql-removed-node',
    'redis-removal',
    'redis-versions',
    'systems-cloud-data',
    'systems-cloud-edge',
    'systems-cloud-host',
    'systems-cloud-identity',
    'systems-debian-13',
    'systems-oldest-data',
    'systems-oldest-edge',
    'systems-oldest-identity',
  ]);
  t.strictSame(labFor('docs/internals/decisions/README.md'), []);
  const rollout = labFor('packages/controller/src/fleet/rollout/machine.ts');
  for (const name of ['rollout-crash', 'rolling-change', 'cluster', 'faults'])
    t.ok(rollout.includes(name), name);
  t.notOk(rollout.includes('directory-redis'));
  t.strictSame(labFor('docs/guides/backups.md'), ['operate-backup', 'operate-move', 'operate-restore']);
});

t.test('a shared fragment selects the labs of each blueprint that includes it', async (t) => {
  const sources = readdirSync(join(root, 'blueprints'), { recursive: true, encoding: 'utf8' });
  const uses = sources
    .filter((path) => /\.(yaml|liquid)$/.test(path))
    .flatMap((path) => {
      const fragments = readFileSync(join(root, 'blueprints', path), 'utf8').match(
        /(?<=#include )shared\/\S+/g,
      );
      return (fragments ?? []).map((fragment) => ({ path, fragment }));
    });
  t.ok(uses.length > 0);
  for (const { path, fragment } of uses) {
    const selected = labFor(`blueprints/${fragment}`);
    const missing = labFor(`blueprints/${path}`).filter((name) => !selected.includes(name));
    t.strictSame(missing, [], `${fragment} in ${path}`);
  }
});

t.test('every declared path exists', async (t) => {
  const exists = (prefix: string): boolean => {
    const folder = join(root, dirname(`${prefix}x`));
    return (
      existsSync(folder) &&
      readdirSync(folder).some((name) => name.startsWith(prefix.split('/').at(-1) ?? ''))
    );
  };
  t.strictSame(
    subjects.flatMap(({ paths, tests }) => [...paths, ...tests]).filter((path) => !exists(path)),
    [],
  );
});

t.test('every test of the lab, and every test that starts the program, has a subject', async (t) => {
  const starting = usersOf('packages/common/src/testing/program.ts');
  const paths = project.files.map(({ path }) => path).filter((path) => isLabTest(path) || starting.has(path));
  t.ok(paths.length > 90);
  t.strictSame(
    paths.filter((path) => !subjects.some(({ tests }) => isBelow(path, tests))),
    [],
  );
});

t.test('a page selects each lab test that runs its procedures', async (t) => {
  const pairs = sources
    .filter((path) => /^test\/lab\/.*\.ts$/.test(path) && path !== 'test/lab/cluster/procedure.ts')
    .filter((path) => read(path).includes('procedure('))
    .flatMap((path) => {
      const pages = read(path).match(/(?<=')[a-z/-]+\.md(?=')/g) ?? [];
      const tests = [...usersOf(path).keys()].filter(isLabTest).map((test) => basename(test, '.test.ts'));
      return pages.flatMap((page) => tests.map((test) => ({ page, test })));
    });
  t.ok(pairs.length > 15);
  t.strictSame(
    pairs.filter(({ page, test }) => !labFor(`docs/${page}`).includes(test)),
    [],
  );
});
