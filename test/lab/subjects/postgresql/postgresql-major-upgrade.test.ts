import t from 'tap';
import { DatabaseCluster, databaseSpec } from '../../cluster/database.js';
import { ensureUpgradableLayers } from '../../cluster/postgresql-layer.js';

// PostgreSQL 15 to 17 under writes, as docs/guides/postgresql-upgrade.md says. SHOAL_LAB_DATA_MB sets the data's size.

const megabytes = Number(process.env['SHOAL_LAB_DATA_MB'] ?? 50);
const layer = await ensureUpgradableLayers();
const nodes = ['db1', 'db2', 'db3'];
const database = await DatabaseCluster.startOn({ db1: layer, db2: layer, db3: layer, lb: layer });
const { cluster } = database;
const { lab } = cluster;
t.teardown(() => cluster.destroy());
t.afterEach(async (t) => {
  if (!t.passing()) console.error(await database.journals());
});

const home = '/var/lib/postgresql/shoal-db';
const patiently = { timeoutMs: 600_000 };
const until = <T>(what: string, find: () => Promise<T>, intervalMs = 1000) =>
  lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs });
async function run(words: string): Promise<string> {
  const command = ['service', 'run', 'db', ...words.split(' ')];
  const { code, stdout, stderr } = await cluster.shoal(command, { check: false, ...patiently });
  return `${code}: ${stdout}${stderr}`;
}
/** Until the controller knows the primary too. */
async function settled(): ReturnType<DatabaseCluster['settled']> {
  const roles = await database.settled('db1');
  await until('the primary to be known', async () =>
    /stays with.*Confirmation is needed/s.test(await run('upgrade-confirm')),
  );
  return roles;
}
const sql = async (node: string, statement: string, name = 'app') =>
  (
    await lab.host(node).exec(['runuser', '-u', 'postgres', '--', 'psql', '-XAtc', statement, name])
  ).stdout.trim();
const versions = () =>
  Promise.all(nodes.map(async (node) => (await sql(node, 'show server_version')).slice(0, 2)));
const files = async (node: string) => (await lab.host(node).exec(['ls', home])).stdout;
async function lostDuring(what: string, work: () => Promise<unknown>): Promise<number> {
  const { longestGap, confirmed, lost } = await database.writeDuring(work);
  t.comment(`${what}: ${longestGap.toFixed(1)} s without a write; ${confirmed} confirmed, ${lost} lost`);
  return lost;
}
async function confirm(): Promise<void> {
  await run('upgrade-confirm --yes');
  for (const node of nodes)
    await until('the deletion', async () => !(await files(node)).includes('data.kept'));
}
/** Cuts the primary's power while it converts the data. */
async function interruptUpgrade(primary: string): Promise<void> {
  const host = lab.host(primary);
  const interrupted = run('upgrade to=17 --yes');
  await host.exec("until pgrep -f 'bin/pg_upgrad[e] .*--jobs'; do sleep 0.1; done", { timeoutMs: 180_000 });
  await host.powerCut();
  await interrupted;
}
let before = { time: '', rows: '' };

t.test('on Debian 12, the upgrade is refused', { bail: true }, async (t) => {
  await cluster.apply(databaseSpec(), 'test', patiently);
  const { primary } = await database.settled('db1');
  await until('the database', () => database.query('create table rows (id int primary key, text text)'));
  const filler = `create table filler as select n, repeat(md5(n::text), 30) from generate_series(1, ${megabytes * 1000}) n`;
  await lab
    .host(primary)
    .exec(
      [
        'runuser',
        '-u',
        'postgres',
        '--',
        'psql',
        '-c',
        `set role app; create extension citext; ${filler}`,
        'app',
      ],
      patiently,
    );
  await sql(primary, 'alter database app connection limit 77');
  t.match(
    await run('upgrade to=17 --yes'),
    /^7: .*db3 lacks PostgreSQL 17.*has patroni 3.*Nothing was changed/s,
  );
});

t.test('the hosts get Debian 13, and keep PostgreSQL 15', { bail: true }, async (t) => {
  const { primary, synchronous, replica } = await database.settled('db1');
  const upgrade = `echo 'deb [trusted=yes] file:/opt/trixie ./' > /etc/apt/sources.list
    export DEBIAN_FRONTEND=noninteractive; apt-get -q update
    apt-get -qy -o Dpkg::Options::=--force-unsafe-io -o Dpkg::Options::=--force-confold full-upgrade
    apt-get -qy autoremove`;
  for (const name of [replica, synchronous, primary]) {
    const lost = await lostDuring(`Debian 13 on ${name}`, async () => {
      await cluster.shoal(['node', 'drain', name, '--wait'], patiently);
      await until('the switchover', async () => (await sql(name, 'select pg_is_in_recovery()')) === 't');
      await lab.host(name).exec(['sh', '-ec', upgrade], patiently);
      await lab.host(name).reboot();
      await database.settled(name);
      await cluster.shoal(['node', 'undrain', name], patiently);
    });
    t.equal(lost, 0);
    t.match(await lab.host(name).read('/etc/os-release'), 'trixie');
  }
  t.same(await versions(), ['15', '15', '15']);
});

t.test('the checks find a small disk and unfit data, and then it asks', async (t) => {
  const { primary } = await settled();
  const sparse = `${home}/data/base/1/sparse`;
  await lab.host(primary).exec(['truncate', '--size=8T', sparse]);
  t.match(await run('upgrade to=17 --yes'), /^7: .*db2 has \d+ MiB of free disk space, but needs/s);
  await lab.host(primary).exec(['rm', sparse]);
  await sql(primary, 'create table unfit (rights aclitem)');
  t.match(await run('upgrade to=17 --yes'), /^7: .*aclitem.*public.unfit.rights/s);
  await sql(primary, 'drop table unfit');
  t.match(await run('upgrade to=17'), /All checks have passed.*Confirmation is needed/s);
  before = {
    time: await sql(primary, 'select now()'),
    rows: await sql(primary, 'select count(*) from rows'),
  };
});

t.test(
  'the upgrade loses no write, and ends with a synchronous replica and a full backup',
  { bail: true },
  async (t) => {
    const lost = await lostDuring(`the upgrade of ${megabytes} MB`, async () => {
      const upgrading = run('upgrade to=17 --yes');
      // The first thing that a client can ask the new server.
      const probe =
        "select current_setting('server_version') || current_setting('synchronous_standby_names')";
      const ask = async () => (await database.query(probe)).find((text) => text.startsWith('17'));
      const first = lab.waitFor(ask, { what: 'the new server', intervalMs: 500, ...patiently });
      first.catch(() => {});
      const output = await upgrading;
      t.comment(output);
      if (!t.match(output, /^0: .*Made the backup.*17 serves clients.*first full backup is \S+F\./s)) return;
      t.match(await first, /db\d/);
    });
    t.equal(lost, 0);
    const { primary } = await settled();
    t.same(await versions(), ['17', '17', '17']);
    t.equal(await sql(primary, "select datconnlimit from pg_database where datname = 'app'"), '77');
    t.same(await database.query('select count(*) from filler'), [String(megabytes * 1000)]);
  },
);

t.test('a replica takes the service back to the old data', { bail: true }, async (t) => {
  const { primary, synchronous } = await settled();
  await database.query('create table only_new ()');
  const began = performance.now();
  const output = await run(`upgrade-rollback --node ${synchronous} --yes`);
  t.comment(`the rollback: ${((performance.now() - began) / 1000).toFixed(0)} s\n${output}`);
  t.match(output, /^0: .*15 serves clients/s);
  await settled();
  t.same(await versions(), ['15', '15', '15']);
  t.equal(await sql(primary, "select to_regclass('only_new')"), '');
  t.ok(Number(await sql(primary, 'select count(*) from rows')) > Number(before.rows));
  t.equal(await lab.host(primary).read(`${home}/data.kept/PG_VERSION`), '17\n');
  t.match(await run('upgrade to=17 --yes'), /^7: .*still keeps data/s);
  await confirm();
});

t.test('the others continue without a primary that is lost in the upgrade', async (t) => {
  const { primary, synchronous } = await settled();
  const lost = await lostDuring('a lost primary', async () => {
    await interruptUpgrade(primary);
    t.match(await run(`status --node ${synchronous}`), `${primary} is upgrading the data`);
    t.match(await run(`upgrade-rollback --node ${synchronous} --yes`), /^0: .*is the primary/s);
    await lab.host(primary).boot();
    await settled();
  });
  t.equal(lost, 0);
  t.same(await versions(), ['15', '15', '15']);
});

t.test('an upgrade continues after a power cut', { bail: true }, async (t) => {
  const { primary } = await settled();
  const lost = await lostDuring('a power cut', async () => {
    await interruptUpgrade(primary);
    await lab.host(primary).boot();
    await settled();
  });
  t.equal(lost, 0);
  t.same(await versions(), ['17', '17', '17']);
  t.match(await run('upgrade to=17'), /^0: .*first full backup/s);
});

t.test('the backups of the old version stay restorable after the confirmation', async (t) => {
  await confirm();
  t.match(await run('upgrade-rollback --yes'), /^7: .*keeps no data/s);
  t.match(await run(`restore database=app as=past time=${before.time.replace(' ', 'T')}`), /^0:/);
  t.equal(await sql((await settled()).primary, 'select count(*) from rows', 'past'), before.rows);
});
