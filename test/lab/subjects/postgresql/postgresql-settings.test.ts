import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { DatabaseCluster, databaseSpec, describeWrites } from '../../cluster/database.js';

// What changes of PostgreSQL's settings cost. `fresh` is a second service, on a single node.

const database = await DatabaseCluster.startThree();
const { cluster } = database;
const { lab } = cluster;
t.afterEach(async (t) => {
  if (!t.passing()) console.error(await database.journals());
});
t.teardown(() => cluster.destroy());

const servers = ['db1', 'db2', 'db3'];
const limits = 'maxConnections: 100\n      walLevel: logical';
const patiently = { timeoutMs: 600_000 };
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs: 1000 });
const onAll = (statement: string) =>
  Promise.all(servers.map((node) => database.asSuperuser(node, statement)));
const startTimes = () => onAll('select pg_postmaster_start_time()');

/** `limit`: further parameters of both services. */
function spec(settings: string, limit = ''): string {
  const more = `  fresh:
    blueprint: postgresql
    nodes: [lb]
    params:
      certificate: { certificate: db }
      locale: en-US
      databases: { app: { password: { secret: app }, maxConnections: 1 } }
      ${limit}
`;
  return databaseSpec({ params: limit, settings, more });
}

/** Each promotion starts a new timeline. */
async function timeline(): Promise<number> {
  const { primary } = await database.settled('db1');
  const file = await database.asSuperuser(primary, 'select pg_walfile_name(pg_current_wal_lsn())');
  return Number.parseInt(file.slice(0, 8), 16);
}

/** Does the work under writes, of which none may be lost. */
async function switchoversIn(t: Test, work: () => Promise<unknown>): Promise<number> {
  const before = await timeline();
  const writes = await database.writeDuring(work);
  const count = (await timeline()) - before;
  t.comment(`${t.name}: ${count} switchovers; ${describeWrites(writes)}`);
  t.equal(writes.lost, 0);
  return count;
}

t.test('the services are set up', { bail: true }, async (t) => {
  await cluster.apply(spec('{}'), 'test', patiently);
  await until('the database', () => database.query('create table rows (id int primary key, text text)'));
  t.match(await database.settled('db1'), { primary: 'db1' }, 'by its name, the primary would restart first');
});

t.test('a new service sizes its memory, and has its locale and its limit for a database', async (t) => {
  const host = lab.host('lb');
  const kilobytes = Number(/\d+/.exec(await host.read('/proc/meminfo')));
  const cache = "select pg_size_bytes(current_setting('effective_cache_size')) / 1024";
  t.equal((Number(await database.asSuperuser('lb', cache)) / kilobytes).toFixed(2), '0.50');
  t.comment(
    `${kilobytes >> 10} MB: shared_buffers = ${await database.asSuperuser('lb', 'show shared_buffers')}`,
  );
  const ask = (statement: string) => database.query(statement, host.address, 5432);
  const words = "select unnest('{Zebra,apple,Émile,bob}'::text[]) order by 1";
  t.same(await ask(words), ['apple', 'bob', 'Émile', 'Zebra']);
  const busy = ask('select pg_sleep(60)').catch(() => undefined);
  const sessions = "from pg_stat_activity where query = 'select pg_sleep(60)'";
  await until('a session', () => database.asSuperuser('lb', `select pid ${sessions}`));
  await t.rejects(ask('select 1'), /too many connections for database "app"/);
  await database.asSuperuser('lb', `select pg_terminate_backend(pid) ${sessions}`);
  await busy;
});

t.test('the blueprint knows which settings PostgreSQL cannot reload', async (t) => {
  const read = (name: string) =>
    readFileSync(join(import.meta.dirname, '../../../../../blueprints/postgresql/templates', name), 'utf8');
  const wordsOf = (name: string) => new Set(read(name).split(/[\s"]+/));
  const [restarting, refused] = [wordsOf('restart-settings.liquid'), wordsOf('checks.liquid')];
  const rows = await database.asSuperuser('db1', "select name, context = 'postmaster' from pg_settings");
  const settings = rows.split('\n').map((row) => row.split('|'));
  const wrong = settings.filter(
    ([name = '', is]) => !refused.has(name) && restarting.has(name) !== (is === 't'),
  );
  t.same(wrong, []);
});

t.test('a setting that can be reloaded', async (t) => {
  const before = await startTimes();
  t.equal(await switchoversIn(t, () => cluster.apply(spec('{ work_mem: 8MB }'), 'test', patiently)), 0);
  await t.resolves(until('the setting', async () => (await onAll('show work_mem')).join() === '8MB,8MB,8MB'));
  t.same(await startTimes(), before);
});

t.test('a lower maxConnections, and another walLevel', async (t) => {
  const lowered = spec('{}', limits);
  t.equal(await switchoversIn(t, () => cluster.apply(lowered, 'test', patiently)), 1);
  const both = "select current_setting('max_connections'), current_setting('wal_level')";
  t.same(await onAll(both), ['100|logical', '100|logical', '100|logical']);
  t.equal(await database.asSuperuser('lb', both), '100|logical', 'also on a single node');
  await database.asSuperuser('lb', "select pg_create_logical_replication_slot('changes', 'pgoutput')");
});

t.test("the superuser's password is set back, and an application's is reported", async (t) => {
  const { primary, replica } = await database.settled('db1');
  const hash = await database.asSuperuser(primary, "select rolpassword from pg_authid where rolname = 'app'");
  await database.asSuperuser(primary, "alter role postgres password 'new'", "alter role app password 'new'");
  t.comment(await database.notice(/the password of the user postgres was changed by hand, and was set back/));
  t.match(await database.settled(replica), { primary }, 'the nodes can log in to each other');
  t.comment(
    await database.notice(/these users' passwords were changed by hand, and differ from the spec: app /),
  );
  await database.asSuperuser(primary, `alter role app password '${hash}'`);
  await until('the warning to end', async () => {
    const { headers } = await lab.fetch(`http://${lab.host(primary).address}:8009/health`);
    return !headers['shoal-warning']?.includes('differ from the spec');
  });
});

/** Each is as much WAL as five idle minutes. */
const fillWalFiles = (primary: string, count: number) =>
  database.asSuperuser(
    primary,
    ...Array.from(
      { length: count },
      () => "select pg_logical_emit_message(false, 'test', ''), pg_switch_wal()",
    ),
    'checkpoint',
  );
const slotIsDropped = (primary: string, replica: string) =>
  until('Patroni to drop the slot', async () => {
    return !(await database.asSuperuser(primary, 'select slot_name from pg_replication_slots')).includes(
      replica,
    );
  });

t.test('a replica that was away for six hours catches up, also after a switchover', async (t) => {
  const { primary, synchronous, replica } = await database.settled('db1');
  await lab.host(replica).powerCut();
  await slotIsDropped(primary, replica);
  const kept = (node: string) => database.asSuperuser(node, 'show wal_keep_size');
  for (const node of [primary, synchronous])
    await until('more WAL to be kept', async () => (await kept(node)) !== '1GB');
  await fillWalFiles(primary, 72);
  t.match(await database.command(primary, 'switchover', synchronous), { code: 0 });
  await fillWalFiles(synchronous, 1);
  await lab.host(replica).boot();
  t.match(await database.settled(primary), { primary: synchronous });
  await t.resolves(
    until('the usual amount', async () => (await onAll('show wal_keep_size')).join() === '1GB,1GB,1GB'),
  );
});

t.test('if its WAL is gone, the status names rebuild', async (t) => {
  const { primary, replica } = await database.settled('db1');
  await lab.host(replica).exec('systemctl stop postgresql-db', { timeoutMs: 180_000 });
  await fillWalFiles(primary, 3);
  const needed = await database.asSuperuser(primary, 'select redo_wal_file from pg_control_checkpoint()');
  await lab
    .host(primary)
    .exec(`/usr/lib/postgresql/*/bin/pg_archivecleanup /var/lib/postgresql/shoal-db/data/pg_wal ${needed}`);
  await lab.host(replica).exec('systemctl start postgresql-db');
  const command = `shoal service run db rebuild --node ${replica}`;
  t.comment(await database.notice(new RegExp(`needs WAL that ${primary} no longer has. Run: ${command}`)));
  t.match(await database.command(primary, 'status'), { code: 1, stdout: command });
  await cluster.shoal([...command.split(' ').slice(1), '--yes'], patiently);
  t.match(await database.settled(primary), { primary });
});

t.test('shoal service restart', async (t) => {
  t.equal(await switchoversIn(t, () => cluster.shoal(['service', 'restart', 'db'], patiently)), 1);
  t.equal(await database.asSuperuser('lb', 'select slot_name from pg_replication_slots'), 'changes');
});

t.test('settings that need a restart', async (t) => {
  const changed = spec('{ shared_buffers: 64MB }', limits);
  t.equal(await switchoversIn(t, () => cluster.apply(changed, 'test', patiently)), 1);
  t.same(await onAll('show shared_buffers'), ['64MB', '64MB', '64MB']);
});
