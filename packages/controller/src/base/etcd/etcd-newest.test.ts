import { join } from 'node:path';
import { installed, needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { startEtcd } from './etcd.test.support.js';
import { EtcdStore } from './etcd-store.js';
import { health } from './health.js';
import { claimPrefix } from './owner.js';

const skip = needs('etcd', 'etcd-3.6');

t.test(
  'etcd 3.6 is healthy for a user who only has the prefix, until it loses its quorum',
  { skip },
  async (t) => {
    const etcd = await startEtcd(t, {
      members: 3,
      program: installed('etcd-3.6'),
      flags: ['--bcrypt-cost=4'],
    });
    for (const command of [
      'user add root:root',
      'user grant-role root root',
      'user add shoal:pw',
      'role add shoal',
      'role grant-permission shoal --prefix=true readwrite /shoal/',
      'user grant-role shoal shoal',
      'auth enable',
    ])
      await etcd.ctl(...command.split(' '));
    await t.rejects(etcd.ctl('--user=shoal:pw', 'endpoint', 'status'), /permission denied/);
    const passwordFile = join(t.testdir({ password: 'pw\n' }), 'password');
    const client = await etcd.client({ ...etcd.settings('/shoal/'), user: 'shoal', passwordFile });
    await claimPrefix(client);
    const store = await EtcdStore.open(client);
    t.ok((await store.transact({ writes: [{ type: 'put', key: 'a', value: Buffer.of(1) }] })).committed);

    const noticed = (codes: string) =>
      until(
        `the notices "${codes}"`,
        async () => {
          const found = await health(client, Date.now());
          const now = found.notices.map(({ code }) => code).filter((code) => code !== 'etcd-slow');
          return now.join() === codes ? found : undefined;
        },
        { intervalMs: 200, timeoutMs: 60_000 },
      );
    const { members, ...whole } = await noticed('');
    t.match(whole, { quorum: true, quotaBytes: 2 * 1024 ** 3, sizeBytes: Number });
    t.same(
      members.map(({ version }) => version),
      ['3.6.8', '3.6.8', '3.6.8'],
    );
    t.equal(members.filter(({ leader }) => leader).length, 1);
    await etcd.members[0]?.kill();
    t.ok((await noticed('etcd-member-down')).quorum);
    await etcd.members[1]?.kill();
    t.notOk((await noticed('etcd-no-quorum')).quorum);
  },
);
