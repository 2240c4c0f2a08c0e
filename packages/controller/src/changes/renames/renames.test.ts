import { type ManifestService, originalNameIn } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { type Test, t } from 'tap';
import { admin } from '../../controller.test.support.js';
import { tasksIn } from '../../fleet/tasks/rollout-tasks.js';
import { begunRun } from '../../fleet/tasks/run-record.js';
import { callerOf } from '../../safety.test.support.js';
import { following, settled } from '../git/git.test.support.js';
import { cluster, file, owner, site } from '../service-releases.test.support.js';
import { app, database, edge, specWith } from './renames.test.support.js';

const succeeded = { status: 'succeeded' };

/** `rename` does what the command does. */
async function scene(t: Test, services?: object) {
  const c = await cluster(t, services);
  const call = callerOf(c.controller);
  const apply = (spec: string, more: object = {}, actor = admin) =>
    call(actor, 'spec.apply', { spec, file, ...more });
  const rename = async (from: string, to: string) => {
    const { spec, editOf } = await call(admin, 'spec.edit', { edits: [], rename: { from, to } });
    return c.done(apply(spec, { editOf }));
  };
  const entries = (): ManifestService[] => c.nodes.flatMap(({ offers }) => offers.at(-1)?.services ?? []);
  return { ...c, call, apply, rename, entries };
}

t.test('the command rewrites every reference, and nothing else', async (t) => {
  const c = await scene(t);
  const source = `url: "https://example.com/a.tgz", sha256: ${'a'.repeat(64)}`;
  const text = (notes: string, db: string, lines = ['', '']) => `cluster: shoal
create: { secrets: [db], certificates: { db: { hosts: [postgresql.internal] } } }
services:
  # The notes.
  ${notes}:
    blueprint: app
    nodes: [n1]
    params:
      { ${source}, command: [./notes], port: 7000, dataPaths: [notes] }
    perNode:
      n1: { environment: { URL: { database: db, service: ${db}, password: { secret: db } } } }
${lines[0]}  worker: { extends: ${notes}, params: { command: [./notes], environment: { API: { address: ${notes}, via: proxy } } } }
  edge:
    blueprint: haproxy
    nodes: [n3]
    needs: [${notes}]
    params: { service: ${notes}, backends: { notes: { service: ${notes}, port: 7000 } } }
  ${db}:
    blueprint: postgresql
    nodes: [n2]
    reachableFrom: [${notes}, 10.0.0.0/8]
    params: { certificate: { certificate: db }, databases: { db: { password: { secret: db } } } }
${lines[1]}`;
  await c.done(c.apply(text('notes', 'db')));
  t.match(await c.rename('notes', 'memo'), succeeded);
  t.match(await c.rename('db', 'pg'), succeeded);
  const lines = ['    originalName: notes\n', '    originalName: db\n'];
  t.equal((await c.revisions.get()).spec, text('memo', 'pg', lines));
  t.match(c.entries().find(({ name }) => name === 'worker')?.params, { dataOf: 'notes', user: 'app-notes' });
  await c.rename('memo', 'diary');
  t.equal((await c.revisions.get()).spec, text('diary', 'pg', lines), 'the first name stays');
  await c.rename('diary', 'notes');
  await c.rename('pg', 'db');
  t.equal((await c.revisions.get()).spec, text('notes', 'db'));
  await t.rejects(c.rename('notes', 'edge'), { name: 'ShoalError', reason: 'service-exists' });
  await t.rejects(c.rename('note', 'memo'), { name: 'ShoalError', reason: 'service-unknown' });
});

t.test('backups keep their folder and key, and no secret or certificate is made anew', async (t) => {
  const c = await scene(t);
  await c.secrets.set('bucket', 'the key of the bucket', admin);
  const more = {
    create: { secrets: ['db-password'], certificates: { db: { hosts: ['postgresql.internal'] } } },
    offSite: { url: 'https://127.0.0.1:9/backups', accessKeyId: 'id', secretKey: { secret: 'bucket' } },
  };
  const share = { blueprint: 'files', nodes: ['n1', 'n2'] };
  const shop = { ...app({ port: 7001, sharedBy: 'share' }), nodes: ['n1', 'n2'] };
  await c.done(c.apply(specWith({ notes: app(), db: database(), share, shop }, more)));
  const state = () => [
    c.vault.names(),
    c.certificateStore.list().map(({ name }) => name),
    c.entries().map((one) => [originalNameIn(one), { ...one.params, sharedBy: '' }, one.secrets]),
  ];
  const before = state();
  t.match(JSON.stringify(before), /notes\.backup-key.*databases\/db/);
  for (const name of ['notes', 'db', 'share', 'shop']) t.match(await c.rename(name, `${name}-2`), succeeded);
  t.same(
    state()
      .flat()
      .map((one) => JSON.stringify(one))
      .sort(),
    before
      .flat()
      .map((one) => JSON.stringify(one))
      .sort(),
  );
});

t.test('a line in the spec keeps the release and its history, and needs no confirmation', async (t) => {
  const c = await scene(t, { shop: site(['n1'], 81), edge: edge('shop') });
  await c.done(c.deploy('shop', 's1'));
  await c.done(c.deploy('shop', 's2'));
  const store = { ...site(['n1'], 81), originalName: 'shop' };
  const applied = await c.apply(specWith({ store, edge: edge('store') }));
  t.match(applied.warnings, ['It renames shop to store, which keeps its data, release and backups']);
  await c.done(applied);
  t.same(c.running('store'), ['s2']);
  await c.done(c.deploy('store', 's3', {}, admin));
  await c.rename('store', 'market');
  const { releases } = await c.serviceReleases.list({ service: 'market' }, admin);
  t.same(
    releases.map(({ source }) => source.slice(0, 2)),
    ['s3', 's3', 's2', 's2', 's1', ''],
  );
  await c.done(c.serviceReleases.restore({ service: 'market' }, admin));
  t.same(c.running('market'), ['s2'], 'an undo of the service keeps its name');
  await c.done(c.specChanges.restore({ revision: 2, services: ['market', 'edge'] }, admin));
  t.same(c.running('market'), ['s1']);
  t.equal((await c.wanted()).spec.services['edge']?.params?.['service'], 'market');
  await c.done(c.specChanges.restore({ revision: 3 }, admin));
  t.same([c.running('shop'), c.running('market')], [['s2'], []], 'a whole restore brings the name back');
});

t.test('the original name stays taken, and its data stays safe', async (t) => {
  const c = await scene(t, { notes: app() });
  await c.call(admin, 'node.drain', { name: 'n1', service: 'notes' });
  await t.rejects(c.rename('notes', 'memo'), { name: 'ShoalError', reason: 'service-rename-blocked' });
  await c.call(admin, 'node.undrain', { name: 'n1' });
  await c.rename('notes', 'memo');
  const memo = { ...app(), originalName: 'notes' };
  const confirmed = { confirmed: true };
  await t.rejects(c.apply(specWith({ memo, notes: app({ port: 7001 }) })), /memo was renamed from notes/);
  await t.rejects(c.apply(specWith({ memo, copy: { ...memo, nodes: ['n2'] } })), /has the same one/);
  for (const services of [{ memo: app() }, { diary: { ...app(), originalName: 'memo' } }])
    await t.rejects(c.apply(specWith(services), confirmed), /shoal-data\/notes.*"originalName: notes"/);
  await t.rejects(c.call(admin, 'service.leftovers', { name: 'notes' }), /data of notes belongs to memo/);
});

t.test('a name that was given up again has no data to return to', async (t) => {
  const c = await scene(t, { notes: app() });
  await c.rename('notes', 'memo');
  await c.rename('memo', 'notes');
  await t.rejects(c.apply(specWith({ memo: app() }), { confirmed: true }), /would start empty/);
});

t.test('a count stays on its nodes, and a public port is no news', async (t) => {
  const c = await scene(t, { web: { ...site(['n3'], 81), count: 1 } });
  await c.done(c.set('web.nodes', 'all'));
  const { spec } = await c.call(admin, 'spec.edit', { edits: [], rename: { from: 'web', to: 'site' } });
  t.equal((await c.call(admin, 'spec.plan', { spec })).ports, undefined);
  await c.rename('web', 'site');
  t.same((await c.wanted()).placement, { site: ['n3'] });
});

t.test('a scope follows its service, and gets no other data by an original name', async (t) => {
  const c = await scene(t, { shop: site(['n1'], 81) });
  await c.rename('shop', 'store');
  for (const name of ['shop', 'store']) {
    const upload = await c.upload('store', name);
    t.match(await c.done(c.call(owner(name), 'release.deploy', { service: 'store', upload })), succeeded);
  }
  await c.done(c.apply(specWith({}), { confirmed: true }));
  const blog = { ...site(['n1'], 81), originalName: 'shop' };
  await t.rejects(c.apply(specWith({ blog }), {}, owner('blog')), {
    reason: 'outside-scope',
    message: /data of service shop/,
  });
});

t.test('a migration has still run after a rename', async (t) => {
  const c = await scene(t);
  const tasks = { migrate: { command: ['/bin/true'], beforeRollout: true } };
  for (const id of ['1', '2']) {
    await c.done(c.apply(specWith({ notes: { ...app({ sha256: id.repeat(64) }), tasks } })));
    const version = tasksIn(await c.wanted())[0]?.version ?? '';
    const run = { id, service: 'notes', task: 'migrate', node: 'n1', trigger: 'rollout', version } as const;
    await c.taskRuns.put({ ...begunRun(run, 1000, Date.now()), result: 'succeeded' });
  }
  await c.rename('notes', 'memo');
  t.same(
    c.taskRuns.of('memo', 'migrate').map(({ id }) => id),
    ['2', '1'],
  );
  const migrated = { name: 'ShoalError', reason: 'release-migrated' };
  await t.rejects(c.specChanges.restore({ revision: 1 }, admin), migrated);
  await t.rejects(c.serviceReleases.restore({ service: 'memo' }, admin), migrated);
  t.match(
    await c.done(c.specChanges.restore({ revision: 2 }, admin)),
    succeeded,
    'the rename itself can be undone',
  );
});

t.test('a commit renames without an approval, and so does its revert', { skip: needs('git') }, async (t) => {
  const { controller, work, agent } = await following(t, { 'cluster.yaml': specWith({ notes: app() }) });
  work.commit('Rename', { 'cluster.yaml': specWith({ memo: { ...app(), originalName: 'notes' } }) });
  t.equal((await settled(controller)).waiting, null);
  t.match(agent.offers.at(-1)?.services, [{ name: 'memo', originalNames: { memo: 'notes' } }]);
  work.git('revert', '--no-edit', 'HEAD');
  t.equal((await settled(controller)).waiting, null);
  t.same(
    agent.offers.at(-1)?.services.map(({ name }) => name),
    ['notes'],
  );
});
