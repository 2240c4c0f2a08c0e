import { randomBytes } from 'node:crypto';
import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { listIfExists } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { startController } from '../../controller.js';
import { admin, apply, fixture, logger, options, specOf, start } from '../../controller.test.support.js';
import { restoreBackup, verifyBackup } from '../../host-commands.js';
import type { CoreModules } from '../../leader-core.js';
import { createAuditLog } from '../../records/audit/audit.js';
import { writeArchive } from './archive.js';
import { fillDisk, killedAt, smallDisk } from './backup.test.support.js';
import { ensureBackupKey } from './backup-key.js';
import { recordsOf } from './records.js';
import type { RestoreOptions } from './restore.js';
import { openStore, storeFileIn, withStore } from './store-copies.js';

t.setTimeout(300_000);
const home = fixture(t);
const original = join(home, 'data');
const [license, keyFile] = [join(home, 'license'), join(original, 'backup.key')];
const vendor = await TestVendor.create();
const binary = randomBytes(200_000);
await writeFile(license, await vendor.issue({ tier: 'premium' }));
await withStore(original, (store) =>
  store.transact({
    writes: [{ type: 'put', key: 'binär', value: binary }, putJson(`${keys.sessions}a`, { expiresAt: 9e15 })],
  }),
);
const first = await startController({
  ...options(home, { license, backup: { folder: home } }),
  trustedLicenseKeys: vendor.trust,
});
await first.parts.secrets.set('password', 'hunter2hunter2', admin);
await apply(first, `${specOf('grüße')}\nsigningKeys: { login: { algorithm: ES256 } }`);
const keysOf = (parts: unknown) => {
  const { keySetStore } = parts as CoreModules;
  return keySetStore.contentOf(keySetStore.require('login'), false).keys;
};
const signingKeys = keysOf(first.parts);
const made = await first.parts.backups.create('ann');
await first.stop();
const backup = join(home, made.name);

const restore = (directory: string, more: Partial<RestoreOptions> = {}) =>
  restoreBackup({
    ...options(directory),
    backup,
    keyFile,
    by: 'ann',
    confirm: async () => undefined,
    ...more,
  });

t.test('a new host gets the cluster with its secrets, signing keys and license file', async (t) => {
  const directory = fixture(t);
  await restore(directory, { ...options(directory, { backup: { folder: home } }), backup: made.name });
  await withStore(join(directory, 'data'), async (store) => {
    t.ok(binary.equals((await store.get('binär'))?.value ?? Buffer.of()));
    t.same(await store.list(keys.sessions), []);
    t.notMatch(String(Buffer.from((await store.get(keys.keySet('login')))?.value ?? [])), 'PRIVATE KEY');
    t.match(await createAuditLog(store).list(1), [{ operation: 'backup.restore', actor: 'ann' }]);
  });
  const { parts, stop } = await startController({ ...options(directory), trustedLicenseKeys: vendor.trust });
  t.teardown(stop);
  t.strictSame(keysOf(parts), signingKeys);
  const status = await parts.status.view();
  t.has(status, {
    clusterId: made.clusterId,
    tier: 'premium',
    revision: { latest: 1 },
    backup: { lastGoodAt: made.createdAt },
  });
  for (const name of ['secrets.key', 'backup.key', 'metrics-token']) {
    t.same(await readFile(join(directory, 'data', name)), await readFile(join(original, name)), name);
  }
});

t.test('admin credentials that were revoked after the backup stay revoked', async (t) => {
  const directory = fixture(t);
  await restore(directory);
  const before = await start(t, directory);
  await before.parts.adminCredentials.rotate();
  const generation = await before.parts.adminCredentials.generation();
  await before.stop();
  await restore(directory);
  t.equal(await (await start(t, directory)).parts.adminCredentials.generation(), generation);
});

t.test(
  "the store's copy from an upgrade, which has no keys, is restored within the audit log's chain",
  async (t) => {
    const directory = fixture(t);
    const [data, copy] = [join(directory, 'data'), join(directory, 'copy')];
    await restore(directory);
    await cp(join(data, 'store'), join(copy, 'store'), { recursive: true });
    await restore(directory, { backup: copy, keyFile: undefined, by: 'bob' });
    const entries = await withStore(data, (store) => createAuditLog(store).list(10));
    t.match(
      entries.find(({ actor }) => actor === 'bob'),
      { operation: 'backup.restore', sequence: Number },
    );
  },
);

t.test('damaged and foreign files change nothing', async (t) => {
  const directory = t.testdir();
  const [file, good] = [join(directory, 'file'), await readFile(backup)];
  const firstChunkEnd = good.indexOf('\n', good.indexOf('\n--- ') + 1) + 1 + 16 + 65_552;
  const cut = [0, 10, 100, firstChunkEnd, 100_000, -1].map((end) => good.subarray(0, end));
  const changed = good.map((byte, index) => (index === 70_000 ? byte ^ 1 : byte));
  for (const content of [...cut, changed, Buffer.concat([good, Buffer.from('\n')])]) {
    await writeFile(file, content);
    await t.rejects(
      restore(directory, { backup: file }),
      { name: 'ShoalError', reason: 'backup-damaged' },
      `${content.length} bytes`,
    );
  }
  for (const other of [keyFile, directory])
    await t.rejects(restore(directory, { backup: other }), { name: 'ShoalError', reason: 'backup-invalid' });
  await t.rejects(restore(directory, { backup: `${file}2` }), {
    name: 'ShoalError',
    reason: 'file-not-found',
  });
  t.same(await readdir(join(directory, 'data')), []);
});

t.test('only the right key opens it, however it was saved', async (t) => {
  const key = (await readFile(keyFile, 'utf8')).trim();
  const directory = t.testdir({
    windows: Buffer.from(`\ufeff# key\r\n ${key} \r\n`, 'utf16le'),
    latin1: Buffer.from(`# Schlüssel\n${key}\n`, 'latin1'),
    short: key.slice(0, -1),
  });
  const verify = (name: string) => verifyBackup({ backup, keyFile: join(directory, name) });
  await ensureBackupKey(directory);
  t.has(await verify('windows'), { secrets: 1 });
  t.has(await verify('latin1'), { secrets: 1 });
  await t.rejects(verify('short'), { name: 'ShoalError', reason: 'backup-key-invalid' });
  await t.rejects(verify('backup.key'), { name: 'ShoalError', reason: 'backup-key-wrong' });
  await t.rejects(restore(directory, { keyFile: undefined }), {
    name: 'ShoalError',
    reason: 'backup-key-missing',
  });
});

t.test('another cluster is only replaced by force', async (t) => {
  const directory = fixture(t);
  const other = await start(t, directory);
  await apply(other, specOf('other'));
  await other.stop();
  await t.rejects(restore(directory), { name: 'ShoalError', reason: 'backup-other-cluster' });
  await rm(join(directory, 'data/admin-credentials.json'));
  await t.rejects(restore(directory), { name: 'ShoalError', reason: 'backup-other-cluster' });
  const renamed = options(directory, { cluster: { name: 'other' } });
  await t.rejects(restore(directory, { ...renamed, force: true }), {
    name: 'ShoalError',
    reason: 'cluster-name-mismatch',
  });
  const kept = await readdir((await restore(directory, { force: true })).replaced);
  for (const name of ['store', 'secrets.key', 'logs']) t.ok(kept.includes(name), name);
});

t.test('a damaged store is replaced, but never restored', async (t) => {
  const directory = t.testdir();
  const good = await readFile(storeFileIn(original));
  await restore(directory);
  for (const damaged of [good.subarray(0, 16_384), Buffer.alloc(good.length, 'x')]) {
    await writeFile(storeFileIn(join(directory, 'data')), damaged);
    const { replaced } = await restore(directory);
    await t.rejects(restore(directory, { backup: replaced }), {
      name: 'ShoalError',
      reason: 'backup-damaged',
    });
  }
});

t.test('a newer version needs force, and a newer format is always refused', async (t) => {
  const directory = t.testdir();
  const newer = join(directory, 'newer.age');
  const write = (format: number) =>
    withStore(original, async (store) => {
      await store.transact({ writes: [putJson(keys.version, { format, version: '99.0.0' })] });
      await writeFile(newer, writeArchive(recordsOf(store, original, 1), await ensureBackupKey(original)));
    });
  const refusal = { name: 'ShoalError', reason: 'backup-newer', hint: /Install Shoal 99.0.0/ };
  await write(99);
  await t.rejects(restore(directory, { backup: newer, force: true }), refusal);
  await write(1);
  await t.rejects(restore(directory, { backup: newer }), refusal);
  await t.resolves(restore(directory, { backup: newer, force: true }));
});

t.test(
  'a disk that is full, or fills up during the restore, keeps its data',
  { skip: needs('mount') },
  async (t) => {
    const disk = smallDisk();
    await restore(disk);
    const before = await readFile(join(disk, 'data/store/data.mdb'));
    await t.rejects(restore(disk, { confirm: async () => void fillDisk(disk) }), {
      code: 'resource_exhausted',
    });
    await t.rejects(restore(disk), { code: 'resource_exhausted', message: /MiB needed/ });
    t.ok(before.equals(await readFile(join(disk, 'data/store/data.mdb'))));
    t.same(await listIfExists(join(disk, 'data/restore')), []);
    await fillDisk(disk)();
    await t.resolves(restore(disk));
  },
);

t.test('after SIGKILL at any step, all data is old or all is restored', async (t) => {
  const root = t.testdir();
  const isOld = async (directory: string) => [
    (await withStore(directory, (store) => store.get('old'))) !== undefined,
    (await readFile(join(directory, 'secrets.key'), 'utf8')) === 'old',
  ];
  const outcomes = new Set<boolean>();
  for (let step = 1; ; step += 1) {
    const dataDir = join(root, `${step}`);
    await withStore(dataDir, (store) => store.transact({ writes: [putJson('old', 1)] }));
    await writeFile(join(dataDir, 'secrets.key'), 'old');
    await writeFile(join(dataDir, 'admin-credentials.json'), JSON.stringify({ clusterId: made.clusterId }));
    const given = JSON.stringify({ config: { dataDir }, backup, keyFile, by: 'ann' });
    if (
      !killedAt(
        step,
        `await (await import('../../host-commands.js')).restoreBackup({ ...${given}, confirm() {} })`,
      )
    )
      break;
    await (await openStore(dataDir, logger, 0)).close();
    const [replaced] = await listIfExists(join(dataDir, 'replaced'));
    const stayed = replaced === undefined;
    t.same(await isOld(dataDir), [stayed, stayed], `step ${step}`);
    if (stayed) await t.resolves(restore(root, { config: { dataDir } }), 'it can be repeated');
    else t.same(await isOld(join(dataDir, 'replaced', replaced)), [true, true], 'the old data is kept');
    outcomes.add(stayed);
  }
  t.same([...outcomes], [true, false]);
});
