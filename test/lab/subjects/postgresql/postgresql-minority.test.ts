import t, { type Test } from 'tap';
import { DatabaseSites } from '../locations/database-sites.js';

// PostgreSQL with two nodes in one site and one in another. The larger site is lost twice, with the controller.

t.setTimeout(1_400_000);
const database = await DatabaseSites.start(t, {
  east: { hosts: ['east-1', 'east-2'] },
  west: { hosts: ['west-1'] },
});
const { cluster } = database;
const { lab, controller } = cluster;
const params = 'backupRepository: { path: /mnt/backups }';
const majority = [...database.hostsOf('east'), controller];
const [east, west] = [lab.host('east-1'), lab.host('west-1')];
const home = '/var/lib/postgresql/shoal-db';
const lines = async (command: string, host = west) =>
  (await host.exec(command)).stdout.split('\n').slice(0, -1);
const backedUp = () =>
  database.until('a backup', async () =>
    (await database.command('west-1', 'backups')).stdout.includes('full'),
  );

async function loseMajority(): Promise<void> {
  await Promise.all(majority.map((host) => host.powerCut()));
  await database.until('west-1 to notice', async () => (await lines(`ls ${home}`)).includes('cut-off'));
}

async function checkRejoined(t: Test): Promise<void> {
  t.equal((await database.settled()).primary, 'west-1');
  await database.nextWrite('east');
  const writes = await database.writes('west');
  t.same(await database.missing(writes, 'west-1'), [], `it has all ${writes.length} writes of the minority`);
}

t.test('the plan warns, and the command refuses while a majority answers', { bail: true }, async (t) => {
  await controller.write('/root/plan.yaml', database.spec(params));
  const { stdout, stderr } = await cluster.shoal(['plan', '/root/plan.yaml'], { check: false });
  t.match(stdout + stderr, 'the loss of location "east" would stop it');
  await database.setUp(params);
  await backedUp();
  const refused = await database.command('west-1', 'force-quorum', '--others-are-off');
  t.match(refused, { code: 1, stderr: 'A majority of the nodes answers' });
});

t.test('the minority continues once its operator confirms', { bail: true }, async (t) => {
  const before = await database.writes('east');
  await loseMajority();
  t.match(
    (await database.command('west-1', 'failover', 'west-1', '--yes')).stderr,
    'postgresql-db force-quorum',
  );
  const answer = (input: string) =>
    west.exec('postgresql-db force-quorum', { input, check: false, timeoutMs: 180_000 });
  t.match(await answer('yes\n'), {
    code: 1,
    stdout: 'had every confirmed write',
    stderr: 'Nothing was changed',
  });
  const began = Date.now();
  const forced = await answer('off\n');
  t.equal(forced.code, 0, forced.stdout + forced.stderr);
  t.comment(`it wrote ${((await database.nextWrite('west')).at - began) / 1000} s after the command`);
  t.same(await database.missing(before, 'west-1'), []);
  await backedUp();
});

t.test('the majority returns with the link up, and follows', { bail: true }, async (t) => {
  await Promise.all(majority.map((host) => host.boot()));
  await checkRejoined(t);
  t.same(await database.missing(await database.writes('east'), 'west-1'), [], 'the old side took no write');
  await database.until('the controller', () =>
    cluster.apply(database.spec(`${params}, maxLag: 40s`), 'a test').then(() => true),
  );
  t.equal((await database.settled()).primary, 'west-1');
  t.comment(`set aside: ${await lines(`ls -d ${home}/diverged-* || true`, east)}`);
});

t.test(
  'the majority returns behind a cut link, and takes writes until it heals',
  { bail: true },
  async (t) => {
    t.match(await database.command('west-1', 'switchover', 'east-1'), { code: 0 });
    await database.settled();
    await loseMajority();
    t.match(await database.command('west-1', 'force-quorum', '--others-are-off'), { code: 0 });
    await backedUp();
    await database.cutOff('west');
    await Promise.all(majority.map((host) => host.boot()));
    await database.nextWrite('east');
    t.match(await database.command('east-1', 'backup'), { code: 0 });
    t.notMatch(
      (await database.command('west-1', 'backups')).stdout,
      'incr',
      "its backup isn't the newer side's",
    );
    t.equal((await lines('ls /mnt/backups/archive')).length, 3, 'each generation has an archive');

    await lab.heal();
    const healed = Date.now();
    await checkRejoined(t);
    const lost = await database.missing(await database.writes('east'), 'west-1');
    const seconds = ((lost.at(-1)?.at ?? Number.NaN) - healed) / 1000;
    t.ok(
      seconds < 5,
      `the old side confirmed ${lost.length} writes, the last ${seconds} s after the link healed`,
    );

    const folder = (await lines(`ls -d ${home}/diverged-*`, east)).at(-1) ?? '';
    await database.until('the warning', async () =>
      (await cluster.shoal(['status'], { check: false })).stdout.includes(folder),
    );
    await east.exec(`cd /; rm -f ${folder}/standby.signal
    runuser -u postgres -- ${home}/bin/pg_ctl start -D ${folder} -l ${folder}/log \\
      -o "-p 5433 -c listen_addresses= -c archive_mode=off -c logging_collector=off"`);
    t.same(await database.missing(lost, 'east-1', 5433), [], `they are in ${folder}`);
  },
);

t.test('a restore takes the newest generation', async (t) => {
  const [stanza = ''] = await lines('ls /mnt/backups/archive | tail -n 1');
  await database.sql('west-1', `insert into rows values ('${stanza}')`);
  t.match(await database.command('west-1', 'backup'), { code: 0 });
  await cluster.shoal(['certificate', 'add', 'copy', '--cluster', '--host', 'copy.internal']);
  const copy = `  copy:
    blueprint: postgresql
    nodes: [east-2]
    params:
      { hostname: copy.internal, certificate: { certificate: copy }, restore: { service: db, repository: { path: /mnt/backups } },
        listenPort: 6432, healthPort: 6009, patroniPort: 6008, etcdPort: 6479, etcdPeerPort: 6480 }
`;
  await database.apply(database.spec(params) + copy);
  t.ok((await database.sql('east-2', 'select id from rows', 6432)).includes(stanza));
});
