import type { CertificateView } from '@shoal/common';
import t from 'tap';
import { DatabaseCluster, databaseSpec } from '../../cluster/database.js';

// PostgreSQL under writes, while a running node is removed from the cluster, and while the CA is renewed.

t.setTimeout(1_200_000);
const database = await DatabaseCluster.start();
const { cluster } = database;
const { lab } = cluster;
t.teardown(async () => {
  if (!t.passing()) console.error(await database.journals(), await cluster.journals());
  await cluster.destroy();
});
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 240_000, intervalMs: 2000 });
const apply = (nodes: string[]) =>
  cluster.apply(databaseSpec({ nodes: nodes.join(), params: '' }), 'a test', { timeoutMs: 600_000 });
let nodes = ['db2', 'db3', 'db4'];

/** What a node's own program can do on another node, with its key and the superuser's password. */
async function access(from: string, to: string): Promise<string> {
  const program = `import sys
sys.path.insert(0, "/etc/shoal-postgresql/db/program")
import api, database, host, judge
to = sys.argv[1]
for name, call in {
    "postgresql": lambda: database.Server("", to).query("select 1"),
    "etcd": lambda: api.Etcd(to).members(),
    "etcd-peer": lambda: api.request("GET", host.url(to, 2480) + "/members")[0] == 200,
    "patroni": lambda: api.patroni(to, "POST", "/reload")[0] == 202,
    "own-etcd": lambda: api.Etcd().is_up(),
    "replication": lambda: database.Server().query("select 1 from pg_stat_wal_receiver where status = 'streaming'"),
}.items():
    try:
        if call(): print(name, end=" ")
    except judge.Refused: pass`;
  const command = ['runuser', '-u', 'postgres', '--', 'python3', '-c', program, lab.host(to).address];
  return (await lab.host(from).exec(command)).stdout.trim();
}
const everything = 'postgresql etcd etcd-peer patroni own-etcd replication';

t.test('it is set up', { bail: true }, async (t) => {
  await apply(nodes);
  await t.resolves(
    until('the database', () => database.query('create table rows (id int primary key, text text)')),
  );
});

t.test('a removed node loses its access once the spec has another', { bail: true }, async (t) => {
  const { primary, synchronous, replica } = await database.settled('db2');
  const pid = await lab.host(primary).mainPid('postgresql-db');
  const { lost, ...writes } = await database.writeDuring(async () => {
    await cluster.shoal(['node', 'rm', replica]);
    t.equal(await access(replica, primary), everything);
    nodes = ['db1', primary, synchronous];
    await apply(nodes);
    const began = performance.now();
    for (const node of nodes)
      await until(`${node} to refuse it`, async () => (await access(replica, node)) === '');
    t.comment(`shut out ${Math.round((performance.now() - began) / 1000)} s after the rollout`);
  });
  t.comment(JSON.stringify(writes));
  t.equal(lost, 0);
  t.equal(await access('db1', primary), everything);
  t.equal(await lab.host(primary).mainPid('postgresql-db'), pid, 'without a restart');
});

t.test('for a renewed CA, the nodes restart one at a time, and a client keeps its old copy', async (t) => {
  await database.settled('db1');
  const { lost, ...writes } = await database.writeDuring(async () => {
    await cluster.shoal(['certificate', 'renew-ca', '--yes']);
    const ca = (await cluster.shoal(['certificate', 'ca'])).stdout;
    for (const node of nodes)
      await until(
        `the CA on ${node}`,
        async () => (await lab.host(node).read('/etc/shoal-postgresql/db/ca.pem')) === ca,
      );
    await until('all nodes', async () =>
      (await cluster.ask<CertificateView>('certificate', 'show', 'db')).nodes.every(
        ({ state }) => state === 'current',
      ),
    );
    await database.settled('db1');
  });
  t.comment(JSON.stringify(writes));
  t.equal(lost, 0);
  const downtime = `date +%s.%N -d "$(systemctl show -P ActiveExitTimestamp --timestamp=us postgresql-db)"
runuser -u postgres -- psql -Atc 'select extract(epoch from pg_postmaster_start_time())'`;
  const downtimes = await Promise.all(
    nodes.map(async (node) => (await lab.host(node).exec(downtime)).stdout.trim().split('\n').map(Number)),
  );
  const times = downtimes.sort(([a = 0], [b = 0]) => a - b).flat();
  t.strictSame(
    times,
    times.toSorted((a, b) => a - b),
    'each was back before the next one stopped',
  );
});
