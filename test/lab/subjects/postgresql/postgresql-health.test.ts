import { setTimeout as delay } from 'node:timers/promises';
import t from 'tap';
import { DatabaseCluster, databaseSpec, describeWrites, login } from '../../cluster/database.js';

// PostgreSQL on three hosts whose data is on a volume: disks that hang, and a client whose host is lost.

const database = await DatabaseCluster.startThree({ hasVolumes: true });
const { cluster } = database;
const { lab } = cluster;
const resumeDisks = () => {
  for (const node of cluster.nodes) node.volume?.resume();
};
t.afterEach(async (t) => {
  if (!t.passing()) console.error(await database.journals());
  resumeDisks();
  await lab.heal();
});
t.teardown(() => cluster.destroy());

const home = '/var/lib/postgresql/shoal-db';
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs: 500 });
const seconds = (since: number): string => ((performance.now() - since) / 1000).toFixed(1);
const hangDisk = (node: string) => lab.host(node).volume?.hang();
const ask = (node: string, path: string) => lab.fetch(`http://${lab.host(node).address}:8009${path}`);
const promoted = (node: string) =>
  until(`${node} to be the primary`, async () => (await ask(node, '/primary')).status === 200);
const diskNotice = (node: string, more = '') =>
  database.notice(new RegExp(`${node}.*the disk of ${home} hangs${more}`));
const startTime = (node: string) => database.asSuperuser(node, 'select pg_postmaster_start_time()');

t.test('it is set up', { bail: true }, async (t) => {
  await cluster.apply(databaseSpec({ params: '' }), 'test', { timeoutMs: 600_000 });
  await until('the database', () => database.query('create table rows (id int primary key, text text)'));
  t.same(Object.values(await database.settled('db1')).sort(), ['db1', 'db2', 'db3']);
});

t.test("a primary that waits for its replica's hung disk stays, as after a pause of its own", async (t) => {
  const { primary, synchronous, replica } = await database.settled('db1');
  const started = await startTime(primary);
  const writes = await database.writeDuring(async () => {
    await hangDisk(synchronous);
    t.comment(await diskNotice(synchronous));
    t.match(await database.command(replica, 'failover', synchronous, '--yes'), {
      code: 1,
      stderr: `The disk of ${synchronous} hangs`,
    });
    t.equal((await ask(primary, '/health')).status, 200);
    resumeDisks();
    await database.settled(primary);
    // As a snapshot does.
    await hangDisk(primary);
    await delay(8000);
    resumeDisks();
  });
  t.comment(`the replica's disk hangs, then the primary's for 8 s: ${describeWrites(writes)}`);
  t.match(writes, { lost: 0, failed: 0 });
  t.match(await database.settled(primary), { primary });
  t.equal(await startTime(primary), started);
});

t.test('a primary whose disk hangs is replaced, with every confirmed write', async (t) => {
  const { primary, synchronous, replica } = await database.settled('db1');
  const writes = await database.writeDuring(async () => {
    await hangDisk(primary);
    await promoted(synchronous);
    await t.rejects(database.query('select 1', lab.host(primary).address, 5432), 'the former one is dead');
  });
  t.comment(`the primary's disk hangs: ${describeWrites(writes)}`);
  t.equal(writes.lost, 0);
  t.comment(await diskNotice(primary));
  const { stdout } = await database.command(replica, 'status');
  t.match(stdout, new RegExp(`${primary} .*its disk hangs`));

  // systemd does that after some minutes.
  await lab.host(primary).exec('systemctl restart postgresql-db-monitor', { timeoutMs: 120_000 });
  await until('the next monitor to name the disk', async () =>
    (await ask(primary, '/health')).body.includes(`the disk of ${home} hangs`),
  );
  resumeDisks();
  t.match(await database.settled(replica), { primary: synchronous }, 'it returns as a replica');
});

t.test('soon afterwards, the next one waits, unless an admin decides', async (t) => {
  const { primary, synchronous, replica } = await database.settled('db1');
  const failover = (to: string) =>
    cluster.shoal(['service', 'run', 'db', 'failover', `to=${to}`, '--yes'], {
      check: false,
      timeoutMs: 180_000,
    });
  const writes = await database.writeDuring(async () => {
    await hangDisk(primary);
    t.comment(await diskNotice(primary, ", and the primary isn't replaced: .* the next waits 5 minutes"));
    t.equal((await ask(synchronous, '/primary')).status, 503);
    const refused = await failover(replica);
    t.match(
      refused.stdout + refused.stderr,
      `${synchronous} has all confirmed writes, and ${replica} may not`,
    );
    t.match(await failover(synchronous), { code: 0, stdout: `${synchronous} is the primary` });
  });
  t.comment(`a second hung disk, and the action failover: ${describeWrites(writes)}`);
  t.equal(writes.lost, 0);
  resumeDisks();
  t.match(await database.settled(replica), { primary: synchronous });
});

t.test("a lost client's locks are released, but not those of one that is idle or reads slowly", async (t) => {
  const { primary } = await database.settled('db1');
  const server = lab.host(primary);
  const program = `import psycopg2, sys, time
connection = psycopg2.connect('', async_=True)
while connection.poll(): time.sleep(0.01)
cursor = connection.cursor()
cursor.execute(sys.argv[1])
time.sleep(600)`;
  const hold = (node: string, lock: number, then = '') =>
    lab
      .host(node)
      .exec([
        'systemd-run',
        ...login(server.address, 5432),
        ...['python3', '-c', program, `select pg_advisory_lock(${lock}); ${then}`],
      ]);
  const notices = "do 'begin loop raise notice ''tick''; perform pg_sleep(0.5); end loop; end'";
  const locks = () =>
    database.asSuperuser(
      primary,
      "select string_agg(objid::text, ' ' order by objid) from pg_locks where locktype = 'advisory' and objid < 9",
    );
  const other = primary === 'db1' ? 'db2' : 'db1';
  await lab.host(other).write('/root/ca.pem', await lab.host('lb').read('/root/ca.pem'));
  await hold(other, 1);
  await hold(other, 2, "select repeat('x', 1000) from generate_series(1, 100000)");
  await hold('lb', 3);
  await hold('lb', 4, 'select pg_sleep(600)');
  await hold('lb', 5, notices);
  await until('the locks', async () => (await locks()) === '1 2 3 4 5');

  await lab.cut(lab.host('lb'), server);
  const began = performance.now();
  const released = Object.entries({ idle: '3', 'in a query': '4', receiving: '5' }).map(
    async ([what, lock]) => {
      await until(`the lock ${lock} to end`, async () => !(await locks()).includes(lock));
      t.comment(`a lost client that was ${what}: its lock ended after ${seconds(began)} s`);
    },
  );
  await Promise.all(released);
  // The others have been silent for longer than the lost ones were.
  await delay(5000);
  t.equal(await locks(), '1 2');
});

t.test("a Patroni that the fence doesn't fit isn't started", async (t) => {
  const { primary, replica } = await database.settled('db1');
  const host = lab.host(replica);
  const rename = (from: string, to: string) =>
    host.exec(
      `sed -i 's/\\b${from}\\b/${to}/' /usr/lib/python3/dist-packages/patroni/dcs/etcd3.py && systemctl restart postgresql-db`,
      { timeoutMs: 180_000 },
    );
  await rename('call_rpc', 'send_rpc');
  t.comment(await database.notice(new RegExp(`${replica}.*this version of Patroni could lose writes`)));
  await t.rejects(database.asSuperuser(replica, 'select 1'));
  await rename('send_rpc', 'call_rpc');
  t.match(await database.settled(primary), { primary });
});
