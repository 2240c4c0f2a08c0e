import type { RolloutView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureFrameworksLayers } from '../deploy/frameworks-layer.js';

// Extensions and removed databases, with the primary on the node that a rollout reaches last.

t.setTimeout(900_000);
const layer = await ensureFrameworksLayers();
const layers = { n1: layer, n2: layer, n3: layer };
const cluster = await createCluster({ nodes: Object.keys(layers), layers });
const primary = cluster.lab.host('n3');
t.teardown(async () => {
  for (const host of t.passing() ? [] : cluster.nodes)
    console.error((await host.exec('journalctl -n 20 -u postgresql-db-monitor')).stdout);
  await cluster.destroy();
});

const password = { secret: 'password' };
const databases: Record<string, object> = { shop: { password } };
const params: Record<string, unknown> = { certificate: { certificate: 'db' }, databases };
const db = { blueprint: 'postgresql', nodes: ['n3'], params };
const services: Record<string, object> = { db };
const create = { certificates: { db: { hosts: ['postgresql.internal'] } } };

async function shoal(words: string, input = ''): Promise<string> {
  const { stdout, stderr } = await cluster.shoal(words.split(' '), { input, timeoutMs: 400_000 });
  return stdout + stderr;
}
const apply = (flags = '') =>
  shoal(`apply - --yes${flags}`, JSON.stringify({ cluster: 'shoal', create, services }));
const until = (what: string, find: () => Promise<unknown>) =>
  cluster.lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs: 500 });
const asSuperuser = (input: string) =>
  primary.exec('runuser -u postgres -- psql -v ON_ERROR_STOP=1', { input });

/** The result, or the error. */
async function query(user: string, database: string, input = "select 'ok'"): Promise<string> {
  const url = `postgres://${user}:sesame7731@${primary.address}/${database}?sslmode=require`;
  const { stdout, stderr } = await primary.exec(['psql', '-qAt', url], { input, check: false });
  return (stdout + stderr).trim();
}
const disabled = /not permitted to log in/;

t.test("the login of a listed database can't be disabled", { bail: true }, async (t) => {
  await shoal('secret set password', 'sesame7731');
  await apply();
  await asSuperuser(`create user mine password 'sesame7731'; create database mine owner mine;`);
  db.nodes = ['n1', 'n2', 'n3'];
  await apply();
  await t.rejects(shoal('service run db disable-login database=shop'), /still has the database shop/);
});

t.test('a missing extension is refused until all nodes have its package', async (t) => {
  databases['shop'] = { password, extensions: ['pg_tgrm'] };
  await t.rejects(apply(), /PostgreSQL 15 on n1 has no extension "pg_tgrm". Did you mean "pg_trgm"/);
  databases['shop'] = { password, extensions: ['ip4r'] };
  params['packages'] = ['postgresql-15-ip4r'];
  await t.rejects(apply(), /on n[23] has no extension "ip4r".*apply this before/);
  databases['shop'] = { password };
  await apply();
  await shoal('service run db switchover to=n3');
});

t.test('a migration on the first node finds the extensions of its revision', { bail: true }, async (t) => {
  databases['blog'] = {
    password,
    secondPassword: password,
    extensions: ['earthdistance', 'uuid-ossp', 'ip4r'],
  };
  const statement = "create table places as select uuid_generate_v4(), ll_to_earth(1, 2), '127.0.0.1'::ip4";
  const URL = { url: ['postgres://blog:', password, '@', { address: 'db' }, '/blog'] };
  services['blog'] = {
    ...{ blueprint: 'app', nodes: ['n1'], params: { tasksOnly: true, environment: { URL } } },
    tasks: { migrate: { command: ['sh', '-c', 'psql "$URL" -c "$0"', statement], beforeRollout: true } },
  };
  await apply();
  t.equal(await query('blog', 'blog', 'select count(*) from places'), '1');
});

t.test('a removed database has logins until its rollout has succeeded, and after a restore', async (t) => {
  const rollout = () => cluster.ask<RolloutView>('rollout', 'show');
  const { revision } = await rollout();
  await asSuperuser(`create user reports password 'sesame7731' in role blog`);
  delete databases['blog'];
  delete services['blog'];
  t.match(await apply(' --strategy canary --detach'), /blog is removed from db.*can't\s+log\s+in/s);
  await until('the canary', async () => (await rollout()).status === 'awaiting-promotion');
  t.equal(await query('blog', 'blog'), 'ok');
  await shoal('rollout promote --follow');
  for (const user of ['blog', 'blog-2'])
    await until(`${user} to be disabled`, async () => disabled.test(await query(user, 'blog')));
  t.same(
    [await query('shop', 'shop'), await query('mine', 'mine'), await query('reports', 'blog')],
    ['ok', 'ok', 'ok'],
  );
  t.match(await shoal('audit'), /controller.*service\.run/);

  await shoal(`revision restore ${revision}`);
  for (const user of ['blog', 'blog-2'])
    t.equal(await query(user, 'blog', 'select count(*) from places'), '1');
});
