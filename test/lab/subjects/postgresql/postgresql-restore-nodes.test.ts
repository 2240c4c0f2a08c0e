import t from 'tap';
import { DatabaseCluster, databaseSpec } from '../../cluster/database.js';

// Three nodes with no setting for backups, so each has a folder of its own. The primary moves, and disks are lost.

const database = await DatabaseCluster.startThree();
const { cluster } = database;
const { lab } = cluster;
t.teardown(async () => {
  if (!t.passing()) console.error(await database.journals());
  await cluster.destroy();
});

const servers = ['db1', 'db2', 'db3'];
const [home, repository] = ['/var/lib/postgresql/shoal-db', '/var/backups/shoal-postgresql/db'];
const sql = (node: string, ...statements: string[]) => database.asSuperuser(node, '\\c app', ...statements);
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 240_000, intervalMs: 2000 });
const lose = (node: string, paths: string) =>
  lab.host(node).exec(`systemctl stop 'postgresql-db*'; rm -rf ${paths}`, { timeoutMs: 180_000 });

async function apply(params = '', nodes = servers.join(', ')): Promise<string> {
  const options = { check: false, timeoutMs: 600_000 };
  const { code, stdout, stderr } = await cluster.apply(databaseSpec({ nodes, params }), 'a test', options);
  return `${code}: ${stdout}${stderr}`;
}

/** The result of the first drill that finds a backup. */
const drill = (node: string) =>
  until('a backup', async () => {
    const { code, stdout } = await database.command(node, 'drill');
    return code !== 69 && `${code}: ${stdout}`;
  });

await t.test('each new primary has a backup that can be restored', { bail: true }, async (t) => {
  t.match(await apply(), /^0:/);
  const { primary, synchronous } = await database.settled('db1');
  await sql(primary, "create table orders as select 'first' as name");
  t.match(await drill(primary), /^0: Restored/);
  t.match(await database.command(synchronous, 'drill'), { code: 69 });

  t.match(await database.command(primary, 'switchover', synchronous), { code: 0 });
  await database.settled('db1');
  await sql(synchronous, "insert into orders values ('second')");
  t.match(await drill(synchronous), /^0: Restored/);

  t.match(await database.command(synchronous, 'switchover', primary), { code: 0 });
  const next = (await database.settled('db1')).synchronous;
  t.match(await drill(primary), /^0: Restored/, 'its folder lacks the WAL of the other primary');

  await lab.host(primary).powerCut();
  t.match(await drill(next), /^0: Restored/);
  await lab.host(primary).boot();
});

await t.test('backups without room say so, and the database keeps running', async (t) => {
  const { primary } = await database.settled('db1');
  const host = lab.host(primary);
  await sql(primary, 'create table large as select gen_random_uuid() from generate_series(1, 2000000)');
  const waiting = "select count(*) from pg_ls_archive_statusdir() where name like '%.ready'";
  const isArchived = async () => (await sql(primary, waiting)) === '0';
  await until('the archive', isArchived);
  // The table doesn't fit, but the backup only finds that out as it runs.
  await host.exec(`mount -t tmpfs -o size=30m,uid=$(id -u postgres),mode=700 small ${repository}`);
  await database.notice(/there is no room for a backup in/);
  t.equal((await host.exec(`find ${repository}/backup -name '*F' -type d`)).stdout, '');
  t.match(await database.command(primary, 'drill'), { code: 75, stdout: /^No room for a backup in/ });
  await host.exec(`cd ${repository}; cat /dev/zero > filler; truncate -s -2M filler`);
  for (const _ of [1, 2, 3])
    await sql(primary, "insert into orders values ('more')", 'select pg_switch_wal()');
  await t.resolves(until('no waiting WAL', isArchived));
  await t.resolves(database.notice(/WAL was discarded/));
  t.equal((await database.settled('db1')).primary, primary);
  await sql(primary, 'drop table large');
  await host.exec(`umount ${repository}`);
  await until(
    'the end of the gap',
    async () => (await host.exec(`ls ${home}`)).stdout.match(/^wal-discarded/m) === null,
  );
  t.match(await drill(primary), /^0: Restored/);
});

await t.test('a replica that has lost its disk refills from the others', async (t) => {
  const { primary, replica } = await database.settled('db1');
  await lose(replica, home);
  t.match(await apply('fullBackupsKept: 3'), /^0:/);
  await database.settled(primary);
  t.equal(await sql(replica, 'select count(*) from orders'), '5');
});

await t.test('after the loss of all data, only the newest backups are restored', async (t) => {
  if ((await database.settled('db1')).primary !== 'db3') await database.command('db3', 'switchover', 'db3');
  await database.settled('db1');
  await sql('db3', "insert into orders values ('last')");
  t.match(await drill('db3'), /^0: Restored/);
  await Promise.all(servers.map((node) => lose(node, home)));
  await lose('db1', `${repository}/archive ${repository}/backup`);
  t.match(await apply('', 'db1'), 'db had data, but db1 has neither that nor a backup');
  t.match(await apply('restore: { service: db }', 'db1'), 'db3 was the primary last');
  t.match(await apply('restore: { service: db }', 'db3'), /^0:/);
  t.equal(await sql('db3', 'select count(*) from orders'), '6');
  t.match(await apply(), /^0:/);
  t.match(await drill((await database.settled('db3')).primary), /^0: Restored/);
});
