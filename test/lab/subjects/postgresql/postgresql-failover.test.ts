import type { StatusView } from '@shoal/common';
import t from 'tap';
import { DatabaseCluster, databaseSpec, type Writes } from '../../cluster/database.js';

// The blueprint postgresql on three hosts behind haproxy, with an application that writes all the time.

t.setTimeout(1_500_000);
const database = await DatabaseCluster.start();
const { cluster } = database;
const { lab } = cluster;
t.teardown(async () => {
  if (!t.passing()) console.error(await database.journals());
  await cluster.destroy();
});

const seconds = (since: number): string => ((performance.now() - since) / 1000).toFixed(1);
const words = ({ confirmed, failed, longestGap, lost }: Writes): string =>
  `${longestGap.toFixed(1)} s without a write; ${confirmed} confirmed, ${failed} failed, ${lost} lost`;
const notices = async (): Promise<string[]> =>
  (await cluster.ask<StatusView>('status')).notices.map(({ text }) => text);
const notice = (pattern: RegExp): Promise<string> =>
  lab.waitFor(async () => (await notices()).find((text) => pattern.test(text)), {
    what: `a notice like ${pattern}`,
    timeoutMs: 120_000,
    intervalMs: 1000,
  });
const asSuperuser = (node: string, ...statements: string[]) =>
  lab
    .host(node)
    .exec(['runuser', '-u', 'postgres', '--', 'psql', '-At', ...statements.flatMap((one) => ['-c', one])]);
/** Waits until the node's health check reports this. */
const health = (node: string, pattern: RegExp): Promise<boolean> =>
  lab.waitFor(
    async () => (await cluster.node(lab.host(node))).services.some(({ detail }) => pattern.test(detail)),
    {
      what: `${node} to report ${pattern}`,
      timeoutMs: 120_000,
      intervalMs: 1000,
    },
  );
/** Stops a replica's receiver without closing its connection. Returns what resumes it. */
async function silence(node: string): Promise<() => Promise<void>> {
  const receiver = Number((await asSuperuser(node, 'select pid from pg_stat_wal_receiver')).stdout);
  await lab.host(node).freeze(receiver);
  return () => lab.host(node).thaw(receiver);
}
async function apply(parts: Parameters<typeof databaseSpec>[0], check = true): Promise<string> {
  const { stdout, stderr } = await cluster.apply(databaseSpec(parts), 'test', { check, timeoutMs: 600_000 });
  return stdout + stderr;
}
const settings = '{ work_mem: 8MB, shared_buffers: 200MB }';
const smallDisk = '/var/lib/postgresql/shoal-copy';

t.test('one apply sets up three hosts', { bail: true }, async (t) => {
  const begun = performance.now();
  await apply({});
  await lab.waitFor(() => database.query('create table rows (id int primary key, text text)'), {
    what: 'the database behind the load balancer',
  });
  t.comment(
    `three hosts, one without the packages: first write through the load balancer after ${seconds(begun)} s`,
  );
  t.same(Object.values(await database.settled('db1')).sort(), ['db1', 'db2', 'db3']);
  const others = await lab
    .host('db1')
    .exec('systemctl is-active etcd patroni; pg_lsclusters -h', { check: false });
  t.equal(others.stdout, 'inactive\ninactive\n', "Debian's own servers don't run");
});

t.test('a restart of all nodes hands over, and loses nothing', async (t) => {
  let output = '';
  const writes = await database.writeDuring(async () => {
    output = await apply({ settings });
  });
  t.comment(`rolling restart: ${words(writes)}`);
  t.equal(writes.lost, 0);
  t.match(output, /has the data of db\d; switching over/);
  t.same(await database.query('show work_mem'), ['8MB']);
});

t.test('a wrong setting is refused before anything changes', async (t) => {
  const output = await apply({ settings: '{ work_mem: much }' }, false);
  t.match(output, 'invalid value for parameter "work_mem": "much"');
  t.match(output, 'nothing was changed');
  await apply({ settings });
});

t.test('a replica that silently stops streaming is reported, and does not become the primary', async (t) => {
  const { primary, replica } = await database.settled('db1');
  const resume = await silence(replica);
  const begun = performance.now();
  const refused = await database.command(primary, 'switchover', replica);
  t.match(refused, { code: 1, stderr: `${primary} stays the primary: ${replica} ` });
  const text = await notice(
    new RegExp(`${replica}: db is unhealthy .the replica doesn't (stream from|keep up with) ${primary}`),
  );
  t.comment(`silent replica: after ${seconds(begun)} s "${text}"; switchover: "${refused.stderr.trim()}"`);
  await resume();
});

t.test(
  'a primary that loses power right after a switchover is replaced, with every confirmed write',
  async (t) => {
    const { primary: former, replica: primary } = await database.settled('db1');
    const writes = await database.writeDuring(async () => {
      const switched = await database.command(former, 'switchover', primary);
      await lab.host(primary).powerCut();
      t.match(switched, {
        code: 0,
        stdout: new RegExp(`${primary} is the primary\ndb. is its synchronous replica`),
      });
    });
    t.comment(`switchover, then power cut of the primary: ${words(writes)}`);
    t.equal(writes.lost, 0);

    const restart = await database.command(former, 'hand-over');
    t.match(restart, { code: 1, stderr: `etcd is down on ${primary}, and would lose its majority` });
    await lab.host(primary).boot();
    t.not((await database.settled(former)).primary, primary, 'it returns as a replica');
  },
);

t.test('a primary without a synchronous replica is only replaced by an operator', async (t) => {
  const { primary, synchronous, replica } = await database.settled('db1');
  const early = await database.command(replica, 'failover', replica, '--yes');
  t.match(early, { code: 1, stderr: `${primary} is the primary and answers` });
  const resumes = await Promise.all([synchronous, replica].map(silence));
  await asSuperuser(primary, 'select pg_terminate_backend(pid) from pg_stat_replication');
  // It is confirmed when Patroni has given up on the replicas.
  await database.query(
    "insert into rows values (-1, 'only on the primary')",
    lab.host(primary).address,
    5432,
  );
  await lab.host(primary).powerCut();
  for (const resume of resumes) await resume();

  const advice = new RegExp(`the primary ${primary} is lost, .* run: postgresql-db failover NODE`);
  await health(replica, advice);
  const [status, ...offers] = await Promise.all([
    database.command(replica, 'status'),
    ...[synchronous, replica].map((node) => database.command(replica, 'failover', node)),
  ]);
  t.match(status, { code: 1, stderr: advice });
  // One that has less data than the other is refused.
  const offer = offers.find(({ stderr }) => stderr.includes('Nothing was changed'));
  t.match(offer, { code: 1, stdout: `Writes that only ${primary} has will be lost` });
  const chosen = offer === offers[0] ? synchronous : replica;
  t.match(await database.command(replica, 'failover', chosen, '--yes'), { code: 0 });

  await lab.host(primary).boot();
  t.match(await database.settled(replica), { primary: chosen });
  t.same(await database.query('select text from rows where id = -1', lab.host(primary).address, 5432), []);
  const aside = '/var/lib/postgresql/shoal-db/diverged-*';
  t.match(await notice(/may lack since force-quorum or a failover is kept in/), primary);
  const { stdout } = await lab.host(primary).exec(`cd ${aside}; rm -f standby.signal
    echo 'select text from rows where id = -1' | runuser -u postgres -- ../bin/postgres --single -D . app; rm -r ${aside}`);
  t.match(stdout, 'only on the primary');
});

t.test('a drained primary hands over', async (t) => {
  const { primary } = await database.settled('db1');
  const writes = await database.writeDuring(async () => {
    await cluster.shoal(['node', 'drain', primary], { timeoutMs: 120_000 });
    await lab.waitFor(async () => (await database.settled('db1')).primary !== primary, {
      what: 'another primary',
      timeoutMs: 180_000,
      intervalMs: 1000,
    });
  });
  t.comment(`drain of the primary: ${words(writes)}`);
  t.equal(writes.lost, 0);
  await cluster.shoal(['node', 'undrain', primary]);
});

t.test('a read-only database is reported', async (t) => {
  const { primary } = await database.settled('db1');
  const [setting, reload] = ['default_transaction_read_only', 'select pg_reload_conf()'];
  await asSuperuser(
    primary,
    `alter database app set ${setting} = on`,
    `alter system set ${setting} = on`,
    reload,
  );
  const both = `the database is read-only, because ${setting} is on; ${setting} is on for the database app`;
  t.ok(await notice(new RegExp(`Service db on ${primary}: ${both}`)));
  await asSuperuser(
    primary,
    `set ${setting} = off`,
    'alter database app reset all',
    'alter system reset all',
    reload,
  );
});

t.test('the backup is restored on a fourth host, as it was at a chosen time', async (t) => {
  const { primary } = await database.settled('db1');
  t.match(await database.command(primary, 'backup'), { code: 0, stderr: /^$/ });
  await database.query('insert into rows select n, md5(n::text) from generate_series(1, 100000) n');
  const summary = "select count(*) || ' rows, md5 ' || md5(string_agg(id || text, '' order by id)) from rows";
  const before = await database.query(summary);
  const [time] = await database.query('select now()::text');
  await database.query('delete from rows where id <= 100000');
  const segment = (await asSuperuser(primary, 'select pg_walfile_name(pg_switch_wal())')).stdout.trim();
  const isArchived = `select last_archived_wal >= '${segment}' from pg_stat_archiver`;
  await lab.waitFor(async () => (await asSuperuser(primary, isArchived)).stdout === 't\n', {
    what: 'the archive',
  });

  await lab.host('db4').exec(`mkdir ${smallDisk} && mount -t tmpfs -o size=400m tmpfs ${smallDisk}`);
  const more = `  copy:
    blueprint: postgresql
    nodes: [db4]
    reachableFrom: all
    params:
      certificate: { certificate: db }
      restore: { service: db, repository: { path: /mnt/backups }, time: "${time}" }
`;
  await apply({ settings, more });
  const restored = await database.query(summary, lab.host('db4').address, 5432);
  t.comment(`backup on a fourth host: ${restored}; the original had ${before}`);
  t.same(restored, before);
});

t.test('a full disk is named, and the database returns when there is space', async (t) => {
  const host = lab.host('db4');
  await host.exec(`cat /dev/zero > ${smallDisk}/filler`, { check: false });
  t.ok(await notice(new RegExp(`copy.*the disk of ${smallDisk} is full`)));
  await t.rejects(
    database.query('create table more as table rows', host.address, 5432),
    /No space left on device/,
  );

  // etcd gives its reserved space back when it ends, so the disk is filled again and again.
  const fill = `cat /dev/zero >> ${smallDisk}/filler`;
  await host.exec(
    `systemctl stop postgresql-copy; ${fill}
systemd-run --unit filler sh -c 'while sleep 0.1; do ${fill}; done'
systemctl start postgresql-copy`,
    { timeoutMs: 180_000 },
  );
  await health('db4', new RegExp(`PostgreSQL doesn't answer: the disk of ${smallDisk} is full`));
  await host.exec(`systemctl stop filler; rm ${smallDisk}/filler`);
  await health('db4', /^primary/);
  await database.query('create table more as table rows', host.address, 5432);
});

t.test('two nodes leave, and the third keeps the database', async (t) => {
  const { replica } = await database.settled('db1');
  const writes = await database.writeDuring(() => apply({ settings, nodes: replica }));
  t.comment(`two of three nodes leave: ${words(writes)}`);
  t.equal(writes.lost, 0);
  const { stdout } = await database.command(replica, 'status', '--json');
  t.match(JSON.parse(stdout), { length: 1, 0: { node: replica, role: 'primary' } });
});
