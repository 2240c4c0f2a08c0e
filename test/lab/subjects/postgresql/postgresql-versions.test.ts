import type { StatusView } from '@shoal/common';
import t from 'tap';
import { DatabaseCluster, databaseSpec } from '../../cluster/database.js';

// PostgreSQL on Debian 12 (db1, db2) and Debian 13 (db3), under writes. db3 has version 17, and can install 15.

t.setTimeout(900_000);
const database = await DatabaseCluster.start(['db3']);
const { cluster } = database;
const { lab } = cluster;
t.teardown(async () => {
  if (!t.passing()) console.error(await database.journals());
  await cluster.destroy();
});

const home = '/var/lib/postgresql/shoal-db';
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs: 1000 });
async function apply(version: number, check: boolean, parts = {}): Promise<string> {
  const spec = databaseSpec({ params: `majorVersion: ${version}`, ...parts });
  const { stdout, stderr } = await cluster.apply(spec, 'test', { check, timeoutMs: 600_000 });
  return stdout + stderr;
}
async function lostDuring(what: string, work: () => Promise<unknown>): Promise<number> {
  const { longestGap, confirmed, lost } = await database.writeDuring(work);
  t.comment(`${what}: ${longestGap.toFixed(1)} s without a write; ${confirmed} confirmed, ${lost} lost`);
  return lost;
}

t.test('a first node of an earlier attempt does not become a second primary', { bail: true }, async (t) => {
  await apply(0, true, { nodes: 'db4' });
  t.match(await apply(0, false, { nodes: 'db1' }), 'its data is on db4, so it would start empty on db1');
  await apply(0, true, { nodes: 'db1', params: 'restore: { empty: true }' });
  // As if that attempt had listed the same nodes, and had been rolled back after the first.
  await lab
    .host('db4')
    .exec(['sed', '-i', 's/"peers": \\["db4"/"peers": ["db1", "db2", "db4"/', `${home}/state.json`]);
  t.match(await apply(0, false, { nodes: 'db1, db2, db4' }), 'holds another database');
});

t.test('a host with another major version is refused before the copy', { bail: true }, async (t) => {
  await until('the database', () => database.query('create table rows (id int primary key, text text)'));
  const output = await apply(0, false, { nodes: 'db1, db2, db3' });
  t.match(output, 'needs PostgreSQL 15, but this host has 17');
  t.notMatch((await lab.host('db3').exec(['ls', home], { check: false })).stdout, /^data/m);
  t.match(await apply(17, false, { nodes: 'db1' }), 'majorVersion is 17, but the data is from PostgreSQL 15');
});

t.test('with majorVersion it joins, and the other differences are reported', { bail: true }, async (t) => {
  await apply(15, true);
  await database.settled('db1');
  const notice = await until('a notice', async () =>
    (await cluster.ask<StatusView>('status')).notices.find(({ text }) => text.includes('different versions')),
  );
  t.match(notice.text, /Patroni 4\.\S+ here, 3\.\S+ on db/);
  t.match((await cluster.shoal(['status'])).stdout, 'The backups of db are only on its own hosts');
});

t.test('restarts and power cuts lose nothing', async (t) => {
  t.equal(
    await lostDuring('rolling restart', () => apply(15, true, { settings: '{ shared_buffers: 200MB }' })),
    0,
  );
  for (const node of ['db3', 'db1']) {
    await database.settled('db2');
    const lost = await lostDuring(`switchover to ${node}, then its power cut`, async () => {
      t.match(await database.command('db2', 'switchover', node), { code: 0 });
      await lab.host(node).powerCut();
    });
    t.equal(lost, 0);
    await lab.host(node).boot();
  }
});

t.test('emptied nodes that start first create no database, and copy in the same version', async (t) => {
  await database.settled('db2');
  t.match(await database.command('db2', 'switchover', 'db2'), { code: 0 });
  const lost = await lostDuring('two emptied nodes, and a power cut of the primary', async () => {
    const emptied = [lab.host('db1'), lab.host('db3')];
    const onBoth = (script: string) => Promise.all(emptied.map((host) => host.exec(script)));
    // An agent starts a stopped service again when one of its peers leaves the gossip.
    await onBoth('systemctl kill --signal=STOP shoal-agent');
    await lab.host('db2').powerCut();
    await onBoth(`systemctl stop postgresql-db && rm -r ${home}/data`);
    await onBoth('systemctl start --no-block postgresql-db; systemctl kill --signal=CONT shoal-agent');
    await until('the lack of a primary to be reported', async () =>
      (await database.command('db1', 'status')).stderr.includes('the primary db2 is lost'),
    );
    t.match(await database.command('db1', 'failover', 'db1', '--yes'), { code: 1 });
    await lab.host('db2').boot();
    t.match(await database.settled('db2'), { primary: 'db2' });
  });
  t.equal(lost, 0);
});

t.test('a first node that has lost all its files creates no database while the others are off', async (t) => {
  // systemctl only waits for the units that it is given, and etcd deletes its socket when it stops.
  await lab
    .host('db1')
    .exec(`systemctl stop shoal-agent && systemctl stop 'postgresql-db*' && rm -r ${home}/*`);
  await Promise.all(['db2', 'db3'].map((node) => lab.host(node).powerCut()));
  t.match(await database.command('db1', 'prepare'), { code: 1, stderr: /^db2 (is offline|may run this)/ });
  t.notMatch((await lab.host('db1').exec(['ls', home])).stdout, /^data/m);
});
