import t from 'tap';
import { DatabaseSites, siteOf } from '../locations/database-sites.js';

// The life of a PostgreSQL service over several sites: its synchronous replica, a voter, a minority of two, and its removal.

t.setTimeout(1_400_000);
const database = await DatabaseSites.start(t, {
  east: { hosts: ['east-1', 'east-2'] },
  west: { hosts: ['west-1', 'west-2'] },
  witness: { hosts: ['witness-1'] },
});
const { cluster } = database;
const { lab } = cluster;
const home = '/var/lib/postgresql/shoal-db';
const filesOn = async (node: string) => (await lab.host(node).exec(`ls ${home}`)).stdout;
const lostWrites = async () =>
  database.missing(await database.writes('west'), (await database.settled()).primary);

t.test('the synchronous replica moves to another site without a restart', { bail: true }, async (t) => {
  database.nodes = ['east-1', 'east-2', 'west-1'];
  await database.setUp('synchronousReplica: any-site');
  const { primary } = await database.settled();
  const pid = await lab.host(primary).mainPid('postgresql-db');
  await database.apply(database.spec('synchronousReplica: other-site'));
  t.not(siteOf((await database.settled()).synchronous), siteOf(primary));
  t.equal(await lab.host(primary).mainPid('postgresql-db'), pid);
  t.same(await lostWrites(), []);
});

t.test('a voter joins', { bail: true }, async (t) => {
  database.nodes = cluster.nodes.map(({ name }) => name);
  await database.apply(database.spec('synchronousReplica: other-site, voters: [witness-1]'));
  await cluster.shoal(['service', 'restart', 'db', 'witness-1'], { timeoutMs: 180_000 });
  t.match(await database.command('west-1', 'switchover', 'east-1'), { code: 0 });
  t.same(await lostWrites(), []);
});

t.test(
  'a second survivor keeps its data, and gossip alone stops the old primary',
  { bail: true },
  async (t) => {
    const majority = [...database.hostsOf('east'), ...database.hostsOf('witness')];
    await Promise.all(majority.map((host) => host.powerCut()));
    await database.until('west-1 to notice', async () => (await filesOn('west-1')).includes('cut-off'));
    const force = async (node: string) =>
      (await database.command(node, 'force-quorum', '--others-are-off')).code === 0;
    t.ok((await force('west-1')) || (await force('west-2')), 'the one with the most data continues');
    await database.until('two copies', async () =>
      (await database.command('west-1', 'status')).stdout.includes('synchronous'),
    );
    t.notMatch((await filesOn('west-1')) + (await filesOn('west-2')), 'diverged');

    await database.cutOff('west', cluster.controller);
    await Promise.all(majority.map((host) => host.boot()));
    for (const { name } of majority)
      await database.until(`${name} to stop`, async () =>
        (await database.command(name, 'status')).stderr.includes('newer generation'),
      );
    await lab.heal();
    t.same(await lostWrites(), []);
  },
);

t.test('the service is removed, although the voter is last', async (t) => {
  await database.apply('cluster: shoal\nservices: {}\n');
  t.match(await filesOn('west-2'), /^etcd$/m, 'the last node with data can start alone later');
  t.notMatch(await filesOn('witness-1'), /^etcd$/m);
});
