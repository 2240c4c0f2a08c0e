import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import type { EtcdSettings } from '../config/store-settings.js';
import { putJson } from '../store/json.js';
import { createIssuer } from './certificates.test.support.js';
import { startEtcd, takeFence } from './etcd.test.support.js';
import { checkPrefix, claimPrefix, EtcdClient, EtcdStore, health, observe } from './index.js';

const skip = needs('etcd');
const one = (key: string) => ({ writes: [putJson(key, 1)] });
const notice = (client: EtcdClient, code: string, now = Date.now()) =>
  until(code, async () => (await health(client, now)).notices.find((found) => found.code === code)?.text, {
    intervalMs: 200,
  });
const patiently = { retryErrors: true, intervalMs: 200 };

t.test('members that hang or die', { skip }, async (t) => {
  const etcd = await startEtcd(t, { members: 3 });
  const client = await etcd.client();
  const store = await EtcdStore.open(client, { fence: await takeFence(client), timeoutMs: 60_000 });
  const inUse = () => etcd.members[etcd.endpoints.indexOf(client.connection.current.url)];
  const write = async (what: string) => {
    const start = performance.now();
    await until('a write', () => store.transact(one(what)), patiently);
    t.comment(`${what}: the next write took ${Math.round(performance.now() - start)} ms`);
  };
  const frozen = inUse();
  frozen?.freeze();
  await write('frozen');
  frozen?.thaw();
  const dead = inUse();
  await dead?.kill();
  await write('killed');
  t.match(
    await notice(client, 'etcd-member-down'),
    /^etcd is missing \d of 3 members \(.*connection refused/,
  );

  await etcd.members.find((member) => member !== dead && member !== inUse())?.kill();
  t.match(await notice(client, 'etcd-no-quorum'), 'more than half of them must be up');
  await t.rejects(store.transact(one('refused')), { message: /^etcd has no quorum \(.*no leader/ });
  t.ok(await store.get('killed'), 'the leader can still read');
  await dead?.start();
  await write('restarted');
  t.equal(await store.revision(), 3);
});

t.test(
  'an etcd that fills up gives a warning, stays readable, and works again after the remedy',
  { skip },
  async (t) => {
    const etcd = await startEtcd(t, { flags: ['--quota-backend-bytes=4194304', '--backend-batch-limit=1'] });
    const client = await etcd.client();
    const store = await EtcdStore.open(client, { fence: await takeFence(client) });
    let acknowledged = 0;
    const texts: string[] = [];
    await t.rejects(
      async () => {
        for (;;) {
          acknowledged = (await store.transact({ writes: [putJson('a', 'x'.repeat(100_000))] })).revision;
          texts.push(...(await health(client, Date.now())).notices.map(({ text }) => text));
        }
      },
      { message: 'etcd is over its space quota and refuses all changes' },
    );
    t.match(texts.join(), /etcd uses \d of 4 MiB, and will refuse all changes/);
    t.match(await notice(client, 'etcd-full'), 'etcdctl alarm disarm');
    t.match(await store.list(''), [{ modRevision: acknowledged }]);
    await etcd.compact();
    await etcd.ctl('defrag', '--cluster');
    await etcd.ctl('alarm', 'disarm');
    t.same(await store.transact(one('a')), { committed: true, revision: acknowledged + 1 });
  },
);

t.test('a shared etcd', { skip }, async (t) => {
  const etcd = await startEtcd(t);

  await t.test('each cluster needs a prefix of its own', async (t) => {
    const first = await etcd.client(etcd.settings('/shoal'));
    const second = await etcd.client(etcd.settings('/shoal2'), Buffer.alloc(32, 2));
    await claimPrefix(second);
    t.equal(await checkPrefix(first), false);
    await Promise.all([claimPrefix(first), claimPrefix(first)]);
    await (await EtcdStore.open(first)).transact(one('a'));
    t.equal(await (await EtcdStore.open(second)).revision(), 0);
    await t.rejects(claimPrefix(await etcd.client(etcd.settings('/shoal/'), Buffer.alloc(32, 2))), {
      message: 'The prefix /shoal/ in etcd belongs to a cluster with another secrets.key',
    });
    await etcd.ctl('put', '/registry/pods/a', 'theirs');
    await t.rejects(claimPrefix(await etcd.client(etcd.settings('/registry'))), {
      message: `The prefix /registry/ in etcd has keys that aren't from this cluster, such as "/registry/pods/a"`,
    });
  });

  await t.test('an observer continues after an outage and a compaction', async (t) => {
    const client = await etcd.client();
    const stop = new AbortController();
    t.teardown(() => stop.abort());
    const seen: string[] = [];
    const ended = observe(client, '', {
      signal: stop.signal,
      onChange: (all) => seen.push(all.map(({ key }) => key).join()),
    });
    await takeFence(client);
    await until('the first key', () => seen.at(-1) === 'leader');
    await etcd.members[0]?.kill();
    await etcd.members[0]?.start();
    const { lease } = await until('etcd', () => client.get('leader'), patiently);
    t.ok((await client.keepAlive(lease)) > 0);
    await client.revoke(lease);
    await client.txn(one('b'));
    await etcd.compact();
    await until('the new state', () => seen.at(-1) === 'b');
    t.equal(await client.keepAlive(lease), 0);
    stop.abort();
    await ended;
  });
});

t.test('a user needs only the prefix, and logs in again by itself', { skip }, async (t) => {
  const etcd = await startEtcd(t, { flags: ['--bcrypt-cost=4'] });
  for (const command of [
    'user add root:root',
    'user add shoal:right',
    'role add shoal',
    'role grant-permission shoal --prefix readwrite /shoal/',
    'user grant-role shoal shoal',
    'auth enable',
  ])
    await etcd.ctl(...command.split(' '));
  const passwordFile = join(t.testdir({ password: 'wrong\n' }), 'password');
  const settings = { ...etcd.settings('/shoal/'), user: 'shoal', passwordFile };
  const client = await etcd.client(settings);
  await t.rejects(claimPrefix(client), { message: /^etcd denied access: authentication failed/ });
  await writeFile(passwordFile, '\ufeffright\r\n');
  await claimPrefix(client);
  await etcd.members[0]?.kill();
  await etcd.members[0]?.start();
  const store = await until('etcd', () => EtcdStore.open(client), patiently);
  t.ok((await store.transact(one('a'))).committed);
  t.ok(
    await until('a healthy etcd', async () => (await health(client, Date.now())).quorum, {
      intervalMs: 200,
      timeoutMs: 30_000,
    }),
  );
  for (const denied of [{ ...settings, prefix: '/other/' }, etcd.settings()])
    await t.rejects(claimPrefix(await etcd.client(denied)), { message: /^etcd denied access/ });
});

t.test(
  'an expired client certificate is named, and its replacement is used without a restart',
  { skip: needs('etcd', 'openssl') },
  async (t) => {
    const issue = createIssuer(t.testdir());
    const files = issue('client', 0);
    const etcd = await startEtcd(t, { tls: async (host) => issue('server', 30, host) });
    const client = await etcd.client({ ...etcd.settings(), ...files });
    await t.rejects(client.get('a', { timeoutMs: 500 }), {
      message: /^The client certificate for etcd, \S+client.crt, expired on 2/,
    });
    t.match(await notice(client, 'etcd-certificate-expired'), 'Replace the certificate and its key');
    issue('client', 20);
    await claimPrefix(client);
    t.match(await notice(client, 'etcd-certificate-expiring', Date.now() + 16 * 86_400_000), 'expires on');
    t.equal(
      await until('the quota', async () => (await health(client, Date.now())).quotaBytes),
      2 * 1024 ** 3,
    );

    issue('server', 30, '127.0.0.2');
    await t.rejects(
      (await etcd.client()).get('a'),
      { message: /^etcd is unreachable .*does not match certificate/ },
      "etcd's certificate must name its address",
    );
  },
);

t.test('wrong settings are refused before connecting', { skip: needs('openssl') }, async (t) => {
  const directory = t.testdir({ empty: '' });
  const issue = createIssuer(directory);
  const files = issue('a', 1);
  const cutOff = issue('cut', 1);
  await appendFile(cutOff.certificateFile, '-----BEGIN CERTIFICATE-----\nAAAA\n');
  const cases: [Partial<EtcdSettings>, RegExp][] = [
    [{ endpoints: ['etcd.invalid:1'] }, /expected a URL with a port/],
    [{ endpoints: ['https://etcd.invalid:99999'] }, /expected a URL with a port/],
    [{ endpoints: ['http://etcd.invalid:1'], ...files }, /certificates need endpoints with https/],
    [{ keyFile: files.keyFile }, /expected both certificateFile and keyFile/],
    [{ user: 'a' }, /expected both user and passwordFile/],
    [{ caFile: join(directory, 'none') }, /caFile: \S+ can't be read/],
    [{ caFile: join(directory, 'empty') }, /is empty/],
    [{ caFile: files.keyFile }, /doesn't contain a valid certificate/],
    [cutOff, /doesn't contain a valid certificate/],
    [{ ...files, keyFile: issue('b', 1).keyFile }, /b.key isn't the key of \S+a.crt/],
  ];
  for (const [settings, message] of cases)
    await t.rejects(
      EtcdClient.open({ endpoints: ['https://etcd.invalid:1'], ...settings }, Buffer.alloc(32)),
      { message },
    );
});
