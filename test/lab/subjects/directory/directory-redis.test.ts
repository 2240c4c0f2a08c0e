import t from 'tap';
import { DirectoryLab, described } from './directory-lab.js';
import { redisSubject } from './directory-redis-subject.js';

// The blueprints redis and redis-client: restarts, nodes without current data, and backups.

t.setTimeout(900_000);
const nodes = ['n1', 'n2', 'n3'];
const directory = await DirectoryLab.start(nodes);
const { cluster, app } = directory;
const { lab } = cluster;
const redis = redisSubject(directory);
t.teardown(async () => {
  if (!t.passing()) console.error(await directory.journals('redis-*'));
  await cluster.destroy();
});

const home = '/var/lib/shoal-redis/cache';
const apply = (params = '', check = true) => directory.apply([redis.spec(nodes, params)], check);
const cli = async (node: string, ...words: string[]) =>
  (await redis.command(node, 'cli', ...words)).stdout.trim();
const onAll = (...words: string[]) => Promise.all(nodes.map((node) => cli(node, ...words)));
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs: 1000 });
const answer = async (node: string, path: string) => {
  const host = lab.host(node);
  return (await host.exec(['curl', '-s', `http://${host.address}:8379${path}`])).stdout;
};
const settings = 'settings: { maxmemory-policy: volatile-lru }';

t.test('one apply sets up three hosts', { bail: true }, async (t) => {
  await apply();
  await redis.settled(nodes);
  t.equal(await redis.call('SET', 'kept', 'yes'), true);
  await t.rejects(redis.call('CONFIG', 'GET', 'masterauth'), /no permissions/);
});

t.test('a restart of all nodes and a new certificate lose nothing', async (t) => {
  const seen = await redis.loadDuring(async () => {
    t.match(await apply(settings), /switched over to n\d/);
    const script = (port: number) =>
      `openssl s_client -connect ${lab.host('n2').address}:${port} < /dev/null 2> /dev/null | openssl x509 -noout -serial`;
    const serial = async (port: number) => (await app.exec(script(port))).stdout;
    const [before, pid] = [await serial(6379), await lab.host('n2').mainPid('redis-cache-server')];
    await cluster.shoal(['certificate', 'renew', 'cache']);
    for (const port of [6379, 26379])
      await until('the new certificate', async () => (await serial(port)) !== before);
    t.equal(await lab.host('n2').mainPid('redis-cache-server'), pid, 'Redis ran on');
  }, nodes);
  t.comment(`rolling restart and renewal: ${described(seen)}`);
  t.match(seen, { lost: 0, failed: 0 });
});

t.test('a new password needs no restart, and a wrong setting is refused', async (t) => {
  const password = `it's "geheim" \\ äöü $x`;
  await cluster.shoal(['secret', 'set', 'next'], { input: password });
  t.match(await apply('settings: { hz: often }', false), /hz often.*nothing was changed/s);
  t.notMatch(await apply(`${settings}, secondPassword: { secret: next }`), /switched over/);
  const ping = await app.exec(['env', `REDISCLI_AUTH=${password}`, 'redis-cli', '-p', '16379', 'ping']);
  t.equal(ping.stdout, 'PONG\n');
});

t.test('a primary that restarts empty does not wipe the others', async (t) => {
  await redis.settled(nodes);
  const primary = await redis.primary(nodes);
  await lab.host(primary).exec(`rm -r ${home}/data && systemctl kill -s KILL redis-cache-server`);
  await until('another primary', async () => (await redis.primary(nodes)) !== primary);
  await redis.settled(nodes);
  t.same(await onAll('get', 'kept'), ['yes', 'yes', 'yes']);
});

t.test(
  'an isolated primary stops taking writes, and waits when it starts first after a power cut',
  async (t) => {
    const former = await redis.primary(nodes);
    const others = nodes.filter((node) => node !== former);
    const seen = await redis.loadDuring(async () => {
      await lab.host(former).isolate(true);
      await until('writes to be refused', async () =>
        (await cli(former, 'set', 'kept', 'no')).includes('NOREPLICAS'),
      );
      await until('/primary to fail', async () =>
        (await answer(former, '/primary')).includes('not the primary'),
      );
    }, others);
    t.comment(`isolated primary: ${described(seen)}`);
    await redis.call('SET', 'later', 'yes');

    for (const node of nodes) await lab.host(node).powerCut();
    await lab.host(former).isolate(false);
    await lab.host(former).boot();
    await until('it to wait', async () => (await answer(former, '/health')).includes('may have newer data'));
    t.match(await cli(former, 'set', 'kept', 'no'), 'READONLY');
    t.match(await redis.command(former, 'failover', former), { code: 1, stderr: 'Nothing was changed' });
    await Promise.all(others.map((node) => lab.host(node).boot()));
    await redis.settled(nodes);
    t.same(await onAll('mget', 'kept', 'later'), ['yes\nyes', 'yes\nyes', 'yes\nyes']);
  },
);

t.test('the last node takes writes after a forced failover, and the others return as replicas', async (t) => {
  const primary = await redis.primary(nodes);
  const last = nodes.find((node) => node !== primary) ?? '';
  const lost = nodes.filter((node) => node !== last);
  await Promise.all(lost.map((node) => lab.host(node).powerCut()));
  await until('its data to be too old for Sentinel', async () =>
    (await cli(last, 'config', 'get', 'replica-priority')).endsWith('\n0'),
  );
  await until('the failover', async () => (await redis.command(last, 'failover', last, '--yes')).code === 0);
  t.equal(await cli(last, 'set', 'forced', 'yes'), 'OK');
  t.equal(await answer(last, '/primary'), 'ok\n');

  await Promise.all(lost.map((node) => lab.host(node).boot()));
  await redis.settled(nodes);
  t.equal(await redis.primary(nodes), last);
  t.same(await onAll('get', 'forced'), ['yes', 'yes', 'yes']);
  t.equal(await cli(last, 'config', 'get', 'min-replicas-to-write'), 'min-replicas-to-write\n1');
});

t.test('a backup is restored on all nodes, and other files are refused', async (t) => {
  const primary = await redis.primary(nodes);
  const replica = nodes.find((node) => node !== primary) ?? '';
  await cli(primary, 'eval', "for i = 1, 5000 do redis.call('set', 'filler:' .. i, i) end", '0');
  const keys = await cli(primary, 'dbsize');
  await until('the keys', async () => (await cli(replica, 'dbsize')) === keys);
  const file = (await redis.command(replica, 'backup')).stdout.trim();
  t.match((await redis.command(primary, 'backups')).stdout, file);
  await redis.call('FLUSHALL');
  await redis.call('SET', 'newer', 'yes');

  await lab
    .host(primary)
    .exec(`cd /mnt/backups; head -c -20 ${file} > cut.rdb; echo 'dn: o=x' > other.rdb; chmod a+r *.rdb`);
  const restore = (...args: string[]) => redis.command(primary, 'restore', ...args);
  t.match(await restore('/mnt/backups/cut.rdb', '--yes'), { code: 1, stderr: 'cut.rdb is damaged' });
  t.match(await restore('/mnt/backups/other.rdb', '--yes'), {
    code: 1,
    stderr: "other.rdb isn't an RDB file",
  });
  t.match(await restore(file), { code: 1, stdout: `The ${keys} keys of ${file} will replace the 1 keys` });

  // Redis refuses to stop if it can't save a snapshot.
  const host = lab.host(primary);
  await host.exec(`rm -f ${home}/data/dump.rdb; mkdir ${home}/data/dump.rdb`);
  await cli(primary, 'config', 'set', 'save', '3600 1');
  t.match(await restore(file, '--yes'), { code: 1, stderr: /SHUTDOWN.*Nothing was changed/ });
  t.notMatch((await host.exec(['ls', home])).stdout, /^restore/m);
  await cli(primary, 'config', 'set', 'save', '');
  await host.exec(['rmdir', `${home}/data/dump.rdb`]);

  // It loads for 35 s, which is longer than Sentinel waits.
  const slow = `key-load-delay ${Math.round(35e6 / Number(keys))}\\nloading-process-events-interval-bytes 1024`;
  await host.exec(`printf '\\n${slow}\\n' >> /etc/shoal-redis/cache/settings.conf`);
  const start = Date.now();
  t.match(await restore(file, '--yes'), { code: 0, stdout: 'Restored' });
  t.ok(Date.now() - start > 35_000, 'it loaded slowly');
  await until('the restored keys', async () => (await onAll('dbsize')).every((count) => count === keys));
  t.same(await onAll('exists', 'newer'), ['0', '0', '0']);
});

// It comes last, because libfaketime breaks Python's sleep: that monitor only answers questions afterwards.
t.test('a clock that is minutes ahead is reported', async (t) => {
  const folder = '/etc/systemd/system/redis-cache-monitor.service.d';
  const library = (await lab.host('n3').exec('ls /usr/lib/*/faketime/libfaketimeMT.so.1')).stdout.trim();
  const variables = `LD_PRELOAD=${library} FAKETIME=+5m FAKETIME_DONT_FAKE_MONOTONIC=1 NO_FAKE_STAT=1`;
  await lab.host('n3').write(`${folder}/clock.conf`, `[Service]\nEnvironment=${variables}\n`);
  await lab.host('n3').exec('systemctl daemon-reload && systemctl restart redis-cache-monitor');
  const status = await until('the difference', async () =>
    /n3 .* 300 .*/.exec((await redis.command('n1', 'status')).stdout),
  );
  t.match(status[0], 'the clock of n3 differs');
});
