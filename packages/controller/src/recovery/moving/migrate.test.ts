import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import { startEtcd, type TestEtcd } from '../../base/etcd/etcd.test.support.js';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { admin, agents, fixture } from '../../controller.test.support.js';
import { restoreBackup } from '../../host-commands.js';
import type { CoreModules } from '../../leader-core.js';
import { killedAt } from '../backup/backup.test.support.js';
import { readClusterFiles } from '../backup/records.js';
import { withStore } from '../backup/store-copies.js';
import { installed, type TestHost } from './moving.test.support.js';

const skip = needs('etcd');
let etcd: TestEtcd;
if (!skip) etcd = await startEtcd(t);
const secret = 'correct horse battery staple';

/** A stopped cluster with a node and a secret, whose configuration names an empty prefix. */
async function cluster(t: Test) {
  const [directory, settings] = [fixture(t), etcd.settings()];
  const host = await installed(t, directory, 'c1');
  const controller = await host.start();
  await agents(t, controller, ['web1']);
  await controller.parts.secrets.set('password', secret, admin);
  const { store, keySetStore } = controller.parts as unknown as CoreModules;
  await store.transact(await keySetStore.stage({ signingKeys: { login: { algorithm: 'ES256' } } }, 'ann'));
  await t.rejects(host.migrate('etcd'), /store.etcd isn't set/);
  await host.configure({ store: { etcd: settings } });
  await t.rejects(host.migrate('etcd'), /The controller is running \(pid/);
  await controller.stop();
  return { directory, settings, host };
}

async function expectWhole(t: Test, host: TestHost): Promise<void> {
  const controller = await host.start();
  const { takeover, nodes, auditKeeper } = controller.parts;
  t.same(
    [takeover.view().role, nodes.views().length, (await auditKeeper.verify()).problems],
    ['active', 1, []],
  );
  const { keySetStore } = controller.parts as unknown as CoreModules;
  t.match(keySetStore.contentOf(keySetStore.require('login'), false).keys, [{ privateKey: /PRIVATE KEY/ }]);
  await controller.stop();
}

t.test('only the store that has the cluster can be started', { skip }, async (t) => {
  const { host, settings } = await cluster(t);
  await t.rejects(host.start(), /has a cluster in its embedded store/);
  await t.rejects(host.migrate('embedded'), /There is no cluster in etcd/);
  for (const _ of ['first', 'again over the data that stayed in etcd']) {
    await host.configure({ store: { etcd: settings } });
    await host.migrate('etcd');
    t.equal((await host.migrate('etcd')).copied, null);
    await host.configure({ store: undefined });
    await t.rejects(host.start(), /is in etcd, but store.etcd isn't set/);
    await host.configure({ store: { etcd: settings } });
    await expectWhole(t, host);
    await host.migrate('embedded');
    await expectWhole(t, host);
  }
});

t.test('no cluster is overwritten, not even by its own former store', { skip }, async (t) => {
  const { host, directory, settings } = await cluster(t);
  const { replaced } = await host.migrate('etcd');
  const other = await installed(t, directory, 'other', settings);
  await t.rejects(other.migrate('etcd'), /belongs to a cluster with another secrets.key/);
  await other.configure({ store: undefined });
  await restoreBackup({
    configFile: other.configFile,
    backup: replaced ?? '',
    by: 'ann',
    confirm: async () => undefined,
  });
  await other.configure({ store: { etcd: settings } });
  await t.rejects(other.migrate('etcd'), /already a cluster in etcd/);
  await t.rejects(other.migrate('embedded'), /already a cluster in .*other\/store/);
  await rm(join(other.dataDir, 'secrets.key'));
  await t.rejects(other.migrate('etcd'), /secrets.key is missing/);
  await expectWhole(t, host);
});

t.test('a killed move can be repeated, and nothing starts before that', { skip }, async (t) => {
  const { host, settings } = await cluster(t);
  const large = Array.from({ length: 3 }, (_, index) => putJson(`test/${index}`, 'x'.repeat(1_000_000)));
  await withStore(host.dataDir, (store) => store.transact({ writes: large }));
  // During the copy, before the exchange of folders, and in the middle of it.
  for (const step of [2, 6, 13]) {
    await host.configure({ store: { etcd: settings } });
    for (const to of ['etcd', 'embedded'] as const) {
      const options = JSON.stringify({ configFile: host.configFile, to, by: 'ann' });
      t.ok(
        killedAt(
          step,
          `const { migrateCluster } = await import('../../host-commands.js');
        await migrateCluster({ ...${options}, progress: (what) => what === 'copy' && step() });`,
        ),
      );
      await t.rejects(host.start(), {
        message: /embedded store|isn't completely copied/,
        hint: `--to ${to}`,
      });
      await host.migrate(to);
      await expectWhole(t, host);
    }
  }
});

t.test('etcd has no key and no secret in clear text', { skip }, async (t) => {
  const { host, settings } = await cluster(t);
  const stored = await withStore(host.dataDir, (store) =>
    Promise.all([keys.cluster, keys.gossipKeys].map((key) => getJson(store, key))),
  );
  await host.migrate('etcd');
  const { parts } = await host.start();
  await parts.secrets.set('later', secret, admin);
  await parts.backups.exportKey();
  const file = join(host.dataDir, 'etcd.snapshot');
  await etcd.ctl('snapshot', 'save', file);
  const raw = await readFile(file);
  t.ok(
    raw.includes(`${settings.prefix}data/${keys.cluster}`),
    "this is etcd's whole database, with old revisions",
  );
  // Each line of the CA's key and the signing key, the gossip key, and the three files.
  const texts =
    JSON.stringify([stored, await readClusterFiles(host.dataDir)])
      .replaceAll('\\n', ' ')
      .match(/[\w+/=-]{40,}/g) ?? [];
  t.ok(texts.length > 10);
  const forms = (text: string) =>
    [Buffer.from(text), Buffer.from(text, 'base64')].flatMap((bytes) => [
      bytes,
      bytes.toString('hex'),
      bytes.toString('base64'),
    ]);
  t.same(
    [...texts, secret, 'PRIVATE KEY'].filter((text) => forms(text).some((form) => raw.includes(form))),
    [],
  );
});
