import t from 'tap';
import { DatabaseCluster, databaseSpec, login } from '../../cluster/database.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';

// One node with no setting for backups. Its backups are damaged in one way after the other, and repaired again.

const layer = await ensurePostgresqlLayers();
const database = await DatabaseCluster.startOn({ db1: layer, lb: layer }, { db1: '/var/lib/postgresql' });
const { cluster } = database;
const { lab } = cluster;
const [db1, client] = [lab.host('db1'), lab.host('lb')];
t.teardown(async () => {
  if (!t.passing()) console.error(await database.journals());
  await cluster.destroy();
});

const [home, repository] = ['/var/lib/postgresql/shoal-db', '/var/backups/shoal-postgresql/db'];
const patiently = { timeoutMs: 600_000 };
const restored = /^0: Restored the backup of \d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ in ([\d.]+) s\n$/;
const apply = (params = '') => cluster.apply(databaseSpec({ nodes: 'db1', params }), 'a test', patiently);
const shell = async (script: string) => {
  const { code, stdout, stderr } = await db1.exec(script, { check: false, ...patiently });
  return `${code}: ${stdout}${stderr}`;
};
const command = (words: string) => shell(`postgresql-db ${words}`);
const sql = (...statements: string[]) =>
  database.asSuperuser('db1', '\\c app', 'set role app', ...statements);
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 180_000, intervalMs: 1000 });
const untilBackup = () => until('a backup', async () => (await command('backups')).includes('full'));
const leftovers = async () =>
  (await db1.exec(`ls ${home}/copies; ls /run | grep shoal-copy; true`)).stdout.trim();
const fill = (table: string, rows: number) =>
  sql(`create table ${table} as select n, md5(n::text) from generate_series(1, ${rows}) n`);

/** Returns the name of the WAL file that it has finished. */
async function archive(): Promise<string> {
  await sql('insert into orders values (0)');
  const file = await database.asSuperuser('db1', 'select pg_walfile_name(pg_switch_wal() - 1)');
  await until('the archive', async () =>
    (await shell(`find ${repository} -name '${file}-*'`)).includes(file),
  );
  return file;
}

/** What a drill reports while the first of these files is damaged by a script, which finds it in $file. */
async function drillWith(pattern: string, damage: string): Promise<string> {
  const find = `file=$(find ${repository} -path '${pattern}' | sort | tail -n 1)`;
  return await shell(`${find}; cp -a $file /root/intact; ${damage}
    postgresql-db drill; code=$?; cp -a /root/intact $file; exit $code`);
}

await t.test('a database is backed up unasked, and ten drills restore it', { bail: true }, async (t) => {
  await apply();
  await untilBackup();
  await fill('orders', 1000);
  const { stdout } = await cluster.shoal(['service', 'run', 'db', 'drill'], patiently);
  t.match(stdout, 'Restored the backup of');
  await until('the proxy', () =>
    database.query('create table if not exists rows (id bigint primary key, text text)'),
  );
  const writes = await database.writeDuring(async () => {
    for (let round = 1; round < 10; round++) t.match(await command('drill'), restored);
  });
  t.match(writes, { failed: 0, lost: 0 });
  t.equal(await leftovers(), '');
  t.notMatch((await cluster.shoal(['status'], { check: false })).stdout, /WAL|backup:|had rows|damaged/);
});

await t.test('a sealed copy takes clients through the health port, and reaches nothing', async (t) => {
  await client.write(
    '/root/tunnel.py',
    `import socket, subprocess, sys, threading
def pump(source, target):
    while data := source.recv(65536): target.sendall(data)
copy = socket.create_connection((sys.argv[1], 8009))
copy.sendall(f"CONNECT /copy/{sys.argv[2]} HTTP/1.1\\r\\n\\r\\n".encode())
if b" 200 " not in (answer := copy.recv(1000)): sys.exit(answer.decode())
listener = socket.create_server(("127.0.0.1", 6000))
psql = subprocess.Popen(sys.argv[3:])
local = listener.accept()[0]
for ends in (local, copy), (copy, local): threading.Thread(target=pump, args=ends, daemon=True).start()
psql.wait()`,
  );
  const inCopy = async (token: string, statement: string, ...variables: string[]) => {
    const psql = [...login('127.0.0.1', 6000), ...variables, 'psql', '-XqAtc', statement];
    const { stdout, stderr } = await client.exec(
      ['python3', '/root/tunnel.py', db1.address, token, ...psql],
      {
        check: false,
      },
    );
    return (stdout + stderr).trim();
  };
  await database.asSuperuser(
    'db1',
    '\\c app',
    'create extension dblink',
    'grant execute on function dblink_connect_u(text) to app',
  );
  t.match(await inCopy('one', 'select'), ' 404 ');
  const { stdout } = await cluster.shoal(
    ['service', 'run', 'db', 'copy', 'from=live', 'token=one'],
    patiently,
  );
  t.comment(stdout);
  t.match(await command('copy backup two'), restored);
  t.match(await inCopy('three', 'select'), ' 404 ');
  t.equal(await inCopy('one', 'delete from orders; select count(*) from orders'), '0');
  t.equal(await inCopy('two', 'select count(*) from orders'), '1000');
  t.equal(await sql('select count(*) from orders'), '1000');
  t.match(await inCopy('one', 'select', 'PGPASSWORD=wrong'), 'password authentication failed');
  t.match(await inCopy('one', 'select', 'PGUSER=postgres'), 'rejects connection');
  t.match(await inCopy('one', `select dblink_connect_u('host=${db1.address}')`), 'Network is unreachable');
  const bySocket = "select dblink_connect_u('host=/run/postgresql')";
  t.equal(await sql(bySocket), 'OK');
  t.match(await inCopy('one', bySocket), 'No such file');
  t.equal(
    await inCopy('one', "select current_setting('archive_mode'), current_setting('max_worker_processes')"),
    'off|0',
  );
  await cluster.shoal(['service', 'run', 'db', 'drop-copy', 'token=one']);
  t.match(await inCopy('one', 'select'), ' 404 ');
  t.equal(await inCopy('two', 'select 1'), '1');
  t.match(await command('drop-copy'), /^0:/);
  t.equal(await leftovers(), '');
});

await t.test('a copy is deleted after its command was killed, and after a power cut', async (t) => {
  await shell(`postgresql-db drill & until ls ${home}/copies/*/data; do sleep 0.1; done; kill -9 $!`);
  await t.resolves(until('the end of the drill', async () => (await leftovers()) === ''));
  t.match(await command('copy live one'), restored);
  await db1.powerCut();
  await db1.boot();
  await t.resolves(until('the end of the copy', async () => (await leftovers()) === ''));
  await until('the primary', async () => (await command('status')).startsWith('0:'));
  t.match(await command('drill'), restored);
});

await t.test('a drill reports missing WAL and cut files', async (t) => {
  t.match(await command('backup --full'), /^0:/);
  const file = await archive();
  await archive();
  const ofBackup = (await shell(`ls ${repository}/archive/db/*/*/*.backup | tail -n 1`)).match(
    /(\w{24})\./,
  )?.[1];
  for (const [pattern, damage, expected] of [
    [`*/${file}-*`, 'rm $file', /^1: .*WAL is missing.*recovery ended before/],
    [`*/${ofBackup}-*`, 'rm $file', /^1: .*WAL is missing/],
    [`*/${file}-*`, 'truncate -s -100 $file', /^1: .*WAL is missing or damaged/],
    ['*/base/1/1259.zst', 'truncate -s -100 $file', /^1: The backup \S+ can't be restored: pgbackrest/],
  ] as const) {
    const line = await drillWith(pattern, damage);
    t.comment(line);
    t.match(line, expected);
  }
  t.match(await command('backup --full'), /^0:/);
  t.equal((await command('backups')).match(/ full /g)?.length, 3, 'nothing expires after a failed drill');
  t.match(await command('drill'), restored);
  t.match(await command('backup'), /^0:/);
  t.equal((await command('backups')).match(/ full /g)?.length, 2);
});

await t.test('a damaged page is reported, and the last good backup stays', async (t) => {
  await fill('damaged', 1000);
  await database.asSuperuser('db1', '\\c app', 'vacuum freeze analyze damaged', 'checkpoint');
  const file = await sql("select pg_relation_filepath('damaged')");
  const good = (await command('backups')).match(/\d{8}-\d{6}F(?= )/g)?.at(-1) ?? 'a label';
  await db1.exec(`printf damage | dd of=${home}/data/${file} bs=1 seek=5000 conv=notrunc`);
  for (const words of ['backup --full', 'backup --full', 'backup', 'drill'])
    t.match(await command(words), new RegExp(`^1: .*damaged page.*${file}`, 's'), words);
  t.match(await command('backups'), good);
  await t.resolves(database.notice(/found a damaged page/));
  await sql('drop table damaged');
  await database.asSuperuser('db1', 'checkpoint');
  t.match(await command('backup --full'), /^0:/);
  t.match(await command('drill'), restored);
});

await t.test('an emptied database is reported until that is accepted, and a queue is not', async (t) => {
  await fill('schema_migrations', 3);
  await sql('truncate orders, rows');
  for (const _ of [1, 2]) t.match(await command('drill'), /^1: The database app had rows, but has none now/);
  const accepted = await cluster.shoal(['service', 'run', 'db', 'drill', 'accept-empty'], patiently);
  t.match(accepted.stdout, 'Restored the backup of');
  await sql('create table jobs as select generate_series(1, 10) n', 'delete from jobs where n > 1');
  t.match(await command('drill'), restored);
  await sql('delete from jobs');
  t.match(await command('drill'), restored);
});

await t.test('a drill without room says so', async (t) => {
  await db1.exec(
    `fallocate -l $(( $(df -B1 --output=avail ${home} | tail -n 1) - 500000000 )) ${home}/../filler`,
  );
  for (const words of ['drill', 'copy live one'])
    t.match(await command(words), /^75: No room for the copy in \S+: it needs \d+ MiB.* \d+ MiB are free/);
  await db1.exec(`rm ${home}/../filler`);
});

await t.test('a drill reports a wrong key', async (t) => {
  const withKey = async (name: string) => {
    await cluster.shoal(['secret', 'set', name], { input: `the ${name} key` });
    await apply(
      `backupRepository: { path: /mnt/backups, cipher-type: aes-256-cbc, cipher-pass: { secret: ${name} } }`,
    );
  };
  await withKey('right');
  await untilBackup();
  t.match(await command('drill'), restored);
  await withKey('wrong');
  t.match(await command('drill'), /^1: .*is the key wrong/);
});

await t.test(
  'after the loss of its data, it refuses to start empty, and recovers from its own backup',
  async (t) => {
    await fill('large', 2_000_000);
    await apply();
    await until('a backup that closes the gap', async () => restored.test(await command('drill')));
    // Otherwise autovacuum would write WAL after the drill, which only the recovery replays.
    await sql('update large set n = 0 where n % 4 = 0', 'vacuum analyze large');
    const stated = Number(restored.exec(await command('drill'))?.[1]);
    await db1.exec(`systemctl stop postgresql-db; rm -r ${home}/data; systemctl start postgresql-db`);
    const { stdout, stderr } = await cluster.apply(
      databaseSpec({ nodes: 'db1', params: 'fullBackupsKept: 3' }),
      'a test',
      { check: false, ...patiently },
    );
    t.match(stdout + stderr, 'db has no data, but has a backup from');
    const recovery = apply('restore: { service: db }');
    const real = await shell(`until [ -e ${home}/data.partial ]; do sleep 0.25; done; date +%s.%N
    until [ -e ${home}/data/PG_VERSION ]; do sleep 0.25; done; date +%s.%N`);
    await recovery;
    const [from = 0, to = 0] = real.slice(3).split('\n').map(Number);
    t.comment(`the drill stated ${stated} s, and the recovery took ${(to - from).toFixed(1)} s`);
    t.equal(await sql('select count(*) from large where n = 0'), '500000');
    t.match(await command('drill'), /^69: The backups are paused/);
  },
);

await t.test('one line turns backups off', async (t) => {
  await apply('backupEvery: never');
  t.equal(await database.asSuperuser('db1', 'show archive_mode'), 'off');
  t.match(await command('drill'), /^69: The backups of db are turned off/);
  t.match(await command('copy live one'), restored);
});
