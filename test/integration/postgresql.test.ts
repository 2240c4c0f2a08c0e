import { join } from 'node:path';
import { builtinBlueprintsDir, compileManifest, loadBlueprints, secretWarnings } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { checkedSpec } from './checked-spec.js';
import { python } from './python.js';

// What needs no hosts. The lab runs the real programs: test/lab/subjects/postgresql/postgresql-failover.test.ts.

const root = join(import.meta.dirname, '../../..');
const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const nodes = ['a', 'b', 'c'].map((name) => ({ name, site: 'here' }));
const known = [{ name: 'db', source: 'cluster', hosts: ['postgresql.internal'], notAfter: null }] as const;

async function checked(where: string, params = '', certificate = '{ certificate: db }') {
  const service = `{ blueprint: postgresql, nodes: ${where}, params: { certificate: ${certificate}, ${params} } }`;
  const text = `cluster: c\nservices:\n  db: ${service}\n`;
  return await checkedSpec(text, blueprints, { nodes, certificates: { known, now: 0, running: [] } });
}

t.test('each node is told its peers', async (t) => {
  const spec = await checked('[c, a, b]');
  const node = { name: 'b', site: 'here' };
  t.same(compileManifest({ spec, blueprints, clusterId: 'c', node, revision: 1 }).services[0]?.peers, [
    'a',
    'b',
    'c',
  ]);
});

t.test('mistakes in the spec are refused', async (t) => {
  await t.rejects(checked('all'), /needs a list of node names, because its nodes share state/);
  await t.rejects(checked('[a, b]'), /needs 1, 3, 5 or 7 nodes, found 2/);
  await t.rejects(
    checked('[a]', '', '/etc/db.pem'),
    /shoal certificate add NAME --cluster --host postgresql.internal/,
  );
  await t.rejects(checked('[a]', 'hostname: other.example'), /other.example/);
  await t.rejects(checked('[a]', 'settings: { max_connections: 5 }'), /use the parameter maxConnections/);
  await t.rejects(checked('[a]', 'settings: { wal_level: logical }'), /use the parameter walLevel/);
  await t.rejects(checked('[a]', 'locale: en_US.UTF-8'), /a language tag such as en-US/);
  await t.rejects(checked('[a]', 'databases: { postgres: { password: x } }'), /reserves this name/);
  await t.rejects(
    checked('[a]', `databases: { ${'a'.repeat(62)}: { password: x, secondPassword: y } }`),
    /up to 61 characters/,
  );
  await t.rejects(checked('[a]', 'restore: { repository: { path: /a } }'), /restore: needs service/);
  await t.rejects(checked('[a]', 'majorVersion: 14'), /majorVersion/);
});

t.test("a repository's keys as plain text are warned about", async (t) => {
  const repository = '{ type: s3, s3-bucket: b, s3-key: k, s3-key-secret: s }';
  const params = `backupRepository: ${repository}, restore: { service: old, repository: ${repository} }`;
  t.same(
    (await secretWarnings(await checked('[a]', params), blueprints)).map((text) => text.split(' ')[0]),
    ['backupRepository', 'restore.repository'].flatMap((place) =>
      ['s3-key', 's3-key-secret'].map((key) => `services.db.params.${place}.${key}`),
    ),
  );
});

t.test("a database's passwords are secrets, and its extensions aren't", async (t) => {
  const spec = await checked(
    '[a]',
    'databases: { shop: { password: x, secondPassword: y, extensions: [uuid-ossp] } }',
  );
  t.same(
    (await secretWarnings(spec, blueprints)).map((text) => text.split(' ')[0]),
    ['password', 'secondPassword'].map((key) => `services.db.params.databases.shop.${key}`),
  );
  await t.rejects(
    checked('[a]', 'databases: { shop: { password: x, extensions: ["a; b"] } }'),
    /such as pg_trgm/,
  );
});

t.test("the blueprint's program decides correctly", { skip: needs('python3') }, async (t) => {
  for (const file of [
    'postgresql-judge.py',
    'postgresql-lineage.py',
    'postgresql-dumps.py',
    'postgresql-upgrade.py',
  ]) {
    const { status, stderr } = python([join(root, 'test/integration', file)], 'postgresql');
    t.equal(status, 0, stderr);
  }
});

t.test('stalls, sizes and passwords are judged correctly', { skip: needs('python3') }, async (t) => {
  for (const file of ['postgresql-stalls.py', 'postgresql-settings.py']) {
    const { status, stderr } = python([join(root, 'test/integration', file)], 'postgresql');
    t.equal(status, 0, stderr);
  }
});

t.test('a replica reports that it is cut off', { skip: needs('patroni') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/postgresql-monitor.py')], 'postgresql');
  t.equal(status, 0, stderr);
});

t.test('Patroni chooses a synchronous replica in another site', { skip: needs('patroni') }, async (t) => {
  const { status, stderr } = python([join(root, 'test/integration/postgresql-sites.py')], 'postgresql');
  t.equal(status, 0, stderr);
});
