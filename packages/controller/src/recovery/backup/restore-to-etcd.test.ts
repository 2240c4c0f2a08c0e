import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { listIfExists } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { startEtcd, type TestEtcd } from '../../base/etcd/etcd.test.support.js';
import { admin, fixture, logger } from '../../controller.test.support.js';
import { addController, restoreBackup } from '../../host-commands.js';
import { requireSealingKey } from '../../records/vault/sealing-key.js';
import { type Program, thisProgram } from '../migrations/migrate-store.js';
import { installed, type TestHost } from '../moving/moving.test.support.js';
import { killedAt } from './backup.test.support.js';
import { withEtcd } from './etcd-access.js';
import { prepareSharedStore } from './shared-store.js';

const skip = needs('etcd');
const directory = fixture(t);
let etcd: TestEtcd;
let settings: ReturnType<TestEtcd['settings']>;
let first: TestHost;
let second: TestHost;
let keyFile: string;
if (!skip) {
  etcd = await startEtcd(t);
  settings = etcd.settings();
  first = await installed(t, directory, 'c1', settings);
  second = await installed(t, directory, 'c2');
  keyFile = join(second.dataDir, 'backup.key');
}
const folderOf = ({ dataDir }: TestHost) => `${dataDir}-backups`;
const restore = ({ configFile }: TestHost, backup: string) =>
  restoreBackup({ configFile, backup, keyFile, by: 'ann', confirm: async () => undefined });
let backup = '';

async function secretsOf(host: TestHost): Promise<string[]> {
  const controller = await host.start();
  const secrets = await controller.parts.secrets.list();
  await controller.stop();
  return secrets.map(({ name }) => name);
}

t.test('only the leader makes backups, and a restore needs all controllers stopped', { skip }, async (t) => {
  for (const host of [first, second]) {
    await mkdir(folderOf(host));
    await host.configure({ 'backup.folder': folderOf(host) });
  }
  await first.migrate('etcd');
  const leader = await first.start();
  const { secrets, backups, controllerChanges } = leader.parts;
  await addController({
    configFile: second.configFile,
    server: leader.addresses.grpc,
    ...(await controllerChanges.createToken(admin)),
  });
  const follower = await second.start();
  await until('the scheduled backup', async () => (await backups.list()).backups.length === 1);
  await secrets.set('before', 'the first value', admin);
  backup = join(folderOf(first), (await backups.create('ann')).name);
  await secrets.set('later', 'the second value', admin);
  await t.rejects(restore(second, backup), /The controller is running/);
  await follower.stop();
  await t.rejects(restore(second, backup), /Controllers are running on this etcd: c1/);
  t.same(await readdir(folderOf(second)), []);
  await leader.stop();
});

t.test('a restore applies to all controllers, and can be undone or repeated', { skip }, async (t) => {
  const { replaced } = await restore(second, backup);
  t.same(await secretsOf(first), ['before']);
  const options = JSON.stringify({ configFile: second.configFile, backup: replaced, by: 'ann' });
  // In the exchange of files, after the data was written to etcd.
  t.ok(
    killedAt(
      14,
      `await (await import('../../host-commands.js')).restoreBackup({ ...${options}, confirm() {} })`,
    ),
  );
  await t.rejects(first.start(), { message: /isn't completely copied/, hint: /shoal restore/ });
  await restore(second, replaced);
  t.same(await secretsOf(second), ['before', 'later']);
});

t.test('the data is copied before its format changes, and that copy can be restored', { skip }, async (t) => {
  const key = await requireSealingKey(first.dataDir);
  const copies = join(first.dataDir, 'copies');
  const lead = (program: Program) =>
    withEtcd(settings, key, ({ store }) =>
      prepareSharedStore(store, first.dataDir, logger, Date.now(), program),
    );
  await lead({ ...thisProgram, version: '0.0.9' });
  t.same(await listIfExists(copies), []);
  await lead({ version: '99.0.0', chain: [[99, async () => {}]] });
  await t.rejects(first.migrate('embedded'), /Shoal 99.0.0 wrote the controller's data/);
  await restore(first, join(copies, ...(await listIfExists(copies))));
  t.same(await secretsOf(first), ['before', 'later']);
});

t.test('a backup from etcd restores to another etcd, and to the embedded store', { skip }, async (t) => {
  const fresh = await installed(t, directory, 'c3', etcd.settings());
  await first.configure({ store: undefined });
  for (const host of [fresh, first]) {
    await restore(host, backup);
    t.same(await secretsOf(host), ['before']);
  }
});
