import t from 'tap';
import { DirectoryLab, described } from '../directory/directory-lab.js';
import { redisSubject } from '../directory/directory-redis-subject.js';

// Redis 7.0 on Debian 12 (n1, n2) and Redis 8.0 on Debian 13 (n3), under writes. 7.0 can't load the data of 8.0.

t.setTimeout(900_000);
const older = ['n1', 'n2'];
const nodes = [...older, 'n3'];
const directory = await DirectoryLab.start(nodes, [], ['n3']);
const { cluster } = directory;
const { lab } = cluster;
const redis = redisSubject(directory);
t.teardown(async () => {
  if (!t.passing()) console.error(await directory.journals('redis-*'));
  await cluster.destroy();
});

const cli = async (node: string, ...words: string[]) =>
  (await redis.command(node, 'cli', ...words)).stdout.trim();
const kept = () => Promise.all(nodes.map((node) => cli(node, 'get', 'kept')));
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs: 500 });
const reports = (node: string, text: string) =>
  until(`${node} to report "${text}"`, async () => {
    const host = lab.host(node);
    return (await host.exec(['curl', '-s', `http://${host.address}:8379/health`])).stdout.includes(text);
  });
async function roles(): Promise<{ primary: string; replica: string }> {
  await redis.settled(nodes);
  const primary = await redis.primary(nodes);
  if (!older.includes(primary)) throw new Error(`${primary} is the primary`);
  return { primary, replica: primary === 'n1' ? 'n2' : 'n1' };
}

t.test('mixed versions are reported, and a switchover to the newer is refused', { bail: true }, async (t) => {
  await directory.apply([redis.spec(nodes)]);
  await roles();
  await redis.call('SET', 'kept', 'yes');
  t.match(await redis.command('n1', 'switchover', 'n3'), {
    code: 1,
    stderr: /n3 runs Redis 8\.0.* n1 \(7\.0/,
  });
  t.match(await directory.notice(/different versions of Redis/), /7\.0\.\d+ on n2, 8\.0\.\d+ on n3/);
});

t.test('restarts, and a power cut of the newer node, lose nothing', async (t) => {
  const seen = await redis.loadDuring(async () => {
    await directory.apply([redis.spec(nodes, 'settings: { maxmemory-policy: volatile-lru }')]);
    await roles();
    await Promise.all(older.map((node) => lab.host(node).exec('systemctl restart redis-cache-server')));
    await roles();
    await lab.host('n3').powerCut();
    await lab.host('n3').boot();
    await roles();
  }, nodes);
  t.comment(`restarts and a power cut of n3: ${described(seen)}`);
  t.equal(seen.lost, 0);
});

t.test('the status shows the age of its backup', async (t) => {
  t.match(await directory.backupLine('cache'), /\d+[sm].* ago, only on its host; /);
});

t.test('the older replica replaces a primary that loses power', async (t) => {
  const { primary, replica } = await roles();
  const seen = await redis.loadDuring(() => lab.host(primary).powerCut(), [replica, 'n3']);
  t.comment(`power cut of the primary: ${described(seen)}`);
  t.ok(seen.lost <= 3, 'each client loses at most its last write');
  await lab.host(primary).boot();
  t.match(await roles(), { primary: replica });
});

t.test('a replica that a failed copy has emptied is not elected', async (t) => {
  const { primary, replica } = await roles();
  const host = lab.host(replica);
  const seen = await redis.loadDuring(async () => {
    // The monitor would prevent this copy.
    const monitor = await host.mainPid('redis-cache-monitor');
    await host.freeze(monitor);
    await cli(replica, 'replicaof', 'no', 'one');
    await cli(replica, 'replicaof', lab.host('n3').address, '6379');
    await until('the copy to fail', async () => (await cli(replica, 'dbsize')) === '0');
    await lab.host(primary).powerCut();
    await host.thaw(monitor);
    await until('it to load its files', async () => (await cli(replica, 'get', 'kept')) === 'yes');
    await reports('n3', 'and it has the newest data');
    await lab.host(primary).boot();
    t.match(await roles(), { primary });
  }, nodes);
  t.comment(`failed copy, then a power cut of the primary: ${described(seen)}`);
  t.equal(seen.lost, 0);
  t.same(await kept(), ['yes', 'yes', 'yes']);
});

t.test('older nodes keep their data if an operator forces the newer one to lead', async (t) => {
  await Promise.all(older.map((node) => lab.host(node).powerCut()));
  await until('the failover', async () => (await redis.command('n3', 'failover', 'n3', '--yes')).code === 0);
  await Promise.all(older.map((node) => lab.host(node).boot()));
  for (const node of older) await reports(node, `Upgrade Redis on ${node}`);
  const refusals = async () =>
    Number(/acl_access_denied_auth:(\d+)/.exec(await cli('n3', 'info', 'stats'))?.[1]);
  const before = await refusals();
  await until('more attempts to copy', async () => (await refusals()) > before + 4);
  t.same(await kept(), ['yes', 'yes', 'yes']);
});
