import t, { type Test } from 'tap';
import { DatabaseSites, siteOf } from '../locations/database-sites.js';

// PostgreSQL in two sites, one behind NAT, with a voter in a third. Rollouts reach the voter first.

t.setTimeout(1_400_000);
const database = await DatabaseSites.start(t, {
  arbiter: { hosts: ['arbiter-1'] },
  east: { hosts: ['east-1', 'east-2'], nat: '172.31.0' },
  west: { hosts: ['west-1', 'west-2'] },
});
const { cluster } = database;
const { lab } = cluster;
const otherThan = (site: string): string => (site === 'east' ? 'west' : 'east');

/** Also waits until the service has healed. */
async function checkWrites(t: Test): Promise<string> {
  const { primary, synchronous } = await database.settled();
  t.equal(
    siteOf(synchronous),
    otherThan(siteOf(primary)),
    `${synchronous} confirms the writes of ${primary}`,
  );
  for (const site of ['east', 'west']) await database.nextWrite(site);
  const writes = [...(await database.writes('east')), ...(await database.writes('west'))];
  const lost = await database.missing(writes, primary);
  t.same(lost, [], `${lost.length} of ${writes.length} confirmed writes are lost`);
  return primary;
}

/** Waits until a site writes again after a fault that has just begun. */
async function checkGap(t: Test, site: string, began: number): Promise<void> {
  await database.nextWrite(site);
  const seconds = await database.longestGap(site, began);
  t.ok(seconds < 35, `${site} was ${seconds} s without a write`);
}

t.test('it is set up', { bail: true }, async (t) => {
  await database.setUp('voters: [arbiter-1]');
  await checkWrites(t);
  const { stdout } = await cluster.shoal(['service', 'run', 'db', 'status']);
  t.comment(stdout);
  t.match(stdout, /arbiter-1 +voter +- +- +-\n/);
  t.notMatch((await lab.host('arbiter-1').exec('ls /var/lib/postgresql/shoal-db')).stdout, /^data$/m);
  t.match((await database.command('west-1', 'switchover', 'arbiter-1')).stderr, 'only votes');
});

t.test('a switchover within a site, and a drain, keep the rule', { bail: true }, async (t) => {
  const { primary } = await database.settled();
  const neighbor = database.hostsOf(siteOf(primary)).find(({ name }) => name !== primary)?.name ?? '';
  t.match(await database.command(primary, 'switchover', neighbor), { code: 0 });
  t.equal(await checkWrites(t), neighbor);
  await cluster.shoal(['node', 'drain', neighbor]);
  await database.until('the switchover', async () => (await database.settled()).primary !== neighbor);
  await cluster.shoal(['node', 'undrain', neighbor]);
  await checkWrites(t);
});

t.test("the primary's site loses its power", { bail: true }, async (t) => {
  const site = siteOf((await database.settled()).primary);
  const [began, before] = [Date.now(), await database.writes(site)];
  await Promise.all(database.hostsOf(site).map((host) => host.powerCut()));
  await checkGap(t, otherThan(site), began);
  await database.until('the warning', async () =>
    (await database.command(`${otherThan(site)}-1`, 'status')).stderr.includes(
      'no replica in another location',
    ),
  );
  await Promise.all(database.hostsOf(site).map((host) => host.boot()));
  t.same(await database.missing(before, await checkWrites(t)), []);
});

for (const role of ['primary', 'synchronous'] as const) {
  t.test(`the site of the ${role} is cut off`, { bail: true }, async (t) => {
    const site = siteOf((await database.settled())[role]);
    const began = Date.now();
    await database.cutOff(site);
    const cut = Date.now();
    await checkGap(t, otherThan(site), began);
    await database.until('the minority to give up', async () =>
      (await lab.host(`${site}-1`).exec('ls /var/lib/postgresql/shoal-db')).stdout.includes('cut-off'),
    );
    t.same(
      (await database.writes(site)).filter(({ sent }) => sent > cut),
      [],
      'the minority confirms no write',
    );
    await lab.heal();
    await checkWrites(t);
  });
}

t.test('the voter is lost, and no write waits', async (t) => {
  const began = Date.now();
  await lab.host('arbiter-1').powerCut();
  await lab.host('arbiter-1').boot();
  await checkWrites(t);
  const seconds = await database.longestGap('west', began);
  t.ok(seconds < 5, `${seconds} s without a write`);
});
