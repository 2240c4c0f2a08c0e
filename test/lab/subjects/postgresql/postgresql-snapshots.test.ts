import t from 'tap';
import { DatabaseCluster, databaseSpec } from '../../cluster/database.js';
import type { Host } from '../../machine/host.js';

// PostgreSQL without the controller: nodes that are reverted to snapshots, and damaged data of etcd.

t.setTimeout(1_200_000);
const database = await DatabaseCluster.start();
const { cluster } = database;
const { lab } = cluster;
t.teardown(async () => {
  if (!t.passing()) console.error(await database.journals());
  await cluster.destroy();
});

const home = '/var/lib/postgresql/shoal-db';
const [db2, db3, db4] = [lab.host('db2'), lab.host('db3'), lab.host('db4')];
const hosts = [db2, db3, db4];
const snapshots = new Map<Host, () => Promise<void>>();
let rows = 0;

const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs: 1000 });
const apply = (nodes: string) =>
  cluster.apply(databaseSpec({ nodes, params: '' }), 'a test', { timeoutMs: 600_000 });
const reports = (host: Host, text: string) =>
  until(`${host.name} to report "${text}"`, async () =>
    (await host.exec('shoal status --local', { check: false })).stdout.includes(text),
  );
const rebuild = (host: Host) => database.command(host.name, 'rebuild', '--yes');
const python = async (host: Host, code: string) =>
  (await host.exec(`cd /etc/shoal-postgresql/db/program && python3 -Bc '${code}'`)).stdout;
const electionTerm = (host: Host) =>
  python(host, 'import api; print(api.Etcd().call("maintenance/status")["raftTerm"])');

/** Adds a row, and returns how many of all that were added are missing. */
async function lostRows(): Promise<number> {
  rows++;
  await until('a write', () => database.query(`insert into rows values (${rows}) on conflict do nothing`));
  return rows - (await until('the rows', () => database.query('select id from rows'))).length;
}

/** The same, once each node's database and etcd work. */
async function lostAfterRecovery(): Promise<number> {
  const began = performance.now();
  for (const { name } of hosts) await database.settled(name);
  t.comment(`all nodes were up to date after ${Math.round((performance.now() - began) / 1000)} s`);
  return await lostRows();
}

async function takeSnapshots(): Promise<void> {
  await Promise.all(hosts.map((host) => host.powerCut()));
  for (const host of hosts) snapshots.set(host, await host.snapshot(home, '/var/lib/shoal'));
  const takenAt = Date.now() / 1000;
  await Promise.all(hosts.map((host) => host.boot()));
  await lostAfterRecovery();
  for (const host of hosts)
    await until('the snapshots to be outdated', async () => {
      const { body } = await lab.fetch(`http://${host.address}:8009/marks`);
      return Object.values<number>(JSON.parse(body)).every((mark) => mark > takenAt);
    });
}

async function revert(...reverted: Host[]): Promise<void> {
  await Promise.all(reverted.map((host) => host.powerCut()));
  for (const host of reverted) await snapshots.get(host)?.();
  await Promise.all(reverted.map((host) => host.boot()));
}

/** Only etcd stops, as in a crash. */
const damageEtcd = (host: Host, script: string) =>
  host.exec(
    `systemctl stop postgresql-db-etcd && cd ${home}/etcd/member && ${script} && systemctl start postgresql-db-etcd`,
  );

t.test('a single node replaces its damaged etcd, and others can join it', { bail: true }, async (t) => {
  await apply('db2');
  await until('the database', () => database.query('create table rows (id int primary key)'));
  await lostRows();
  await damageEtcd(db2, 'shred -n 1 snap/db');
  await until('a new etcd', () => db2.exec(`test -d ${home}/etcd.damaged && postgresql-db status`));
  await apply('db2, db3, db4');
  await cluster.controller.powerCut();
  t.equal(await lostAfterRecovery(), 0);
  await takeSnapshots();
});

t.test('a reverted majority follows the node that has the newer data', { bail: true }, async (t) => {
  t.match(await database.command('db4', 'switchover', 'db4'), { code: 0 });
  await lostRows();
  await revert(db2, db3);
  t.equal(await lostAfterRecovery(), 0);
});

t.test('a node that missed such a revert keeps its data, and can still win', { bail: true }, async (t) => {
  await db4.powerCut();
  await revert(db2, db3);
  await until('the older data', () => database.query('delete from rows'));
  await db4.boot();
  await reports(db4, 'the other nodes were reverted');
  await revert(db2, db3);
  t.equal(await lostAfterRecovery(), 0);
});

t.test('a node that was only cut off keeps its data too, until rebuild', { bail: true }, async (t) => {
  // pg_rewind deletes files that the primary lacks.
  await db4.write(`${home}/data/witness`, 'kept');
  await lab.isolate(db4);
  await revert(db2, db3);
  await until('the older data', () => database.query('delete from rows'));
  rows = 0;
  t.match(await rebuild(db4), { code: 1, stderr: /may have the last good copy/ });
  await until('its etcd to stop', () => db4.exec('! grep -qx etcd /proc/*/comm'));
  t.match(await database.command('db4', 'status'), {
    stdout: /db2 .* doesn't answer/,
    stderr: /no majority/,
  });
  const term = await electionTerm(db2);
  await lab.heal();
  await reports(db4, 'the other nodes were reverted');
  t.equal(await db4.read(`${home}/data/witness`), 'kept');
  t.match(await db4.exec(`${home}/bin/pg_rewind --version`, { check: false }), { code: 1 });
  t.equal(await electionTerm(db2), term, "its return doesn't disturb the others' etcd");
  t.match(await rebuild(db4), { code: 0 });
  t.equal(await lostAfterRecovery(), 0);
});

t.test('a reverted primary returns as a replica, also a second time', { bail: true }, async (t) => {
  const { primary } = await database.settled('db2');
  await revert(lab.host(primary));
  t.equal(await lostAfterRecovery(), 0);
  t.not((await database.settled('db2')).primary, primary);
  await revert(lab.host(primary));
  t.equal(await lostAfterRecovery(), 0);
});

t.test('after an interrupted switchover, only one replica stays synchronous', async (t) => {
  const count = async () =>
    (await database.command('db2', 'status', '--json')).stdout.match(/"synchronous"/g)?.length;
  await python(db2, 'import host, switchover; switchover.set_synchronous_count(host.ADDRESS, 2)');
  await until('two synchronous replicas', async () => (await count()) === 2);
  await until('one synchronous replica', async () => (await count()) === 1);
  t.equal(await lostAfterRecovery(), 0);
});

t.test('a damaged etcd joins again, while its database keeps running', async (t) => {
  const host = lab.host((await database.settled('db2')).primary);
  const pid = await host.mainPid('postgresql-db');
  for (const script of ['rm -r wal', 'shred -n 1 -s 4096 wal/*.wal']) {
    await damageEtcd(host, script);
    t.equal(await lostAfterRecovery(), 0, script);
  }
  t.equal(await host.mainPid('postgresql-db'), pid);
});

t.test('an etcd that hangs while it stops does not hold up its restart', async (t) => {
  const pid = await db3.mainPid('postgresql-db-etcd');
  // systemd follows its SIGTERM with one SIGCONT, so this keeps freezing it.
  const script = `etcd=$(cat /proc/${pid}/task/*/children); while kill -STOP $etcd; do :; done &
systemctl restart postgresql-db-etcd`;
  await t.resolves(db3.exec(script, { timeoutMs: 80_000 }));
  t.equal(await lostAfterRecovery(), 0);
});
