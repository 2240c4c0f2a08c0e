import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { sha256 } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import { keys } from '../../base/store/keys.js';
import { admin, apply, ended, fixture, specOf, start } from '../../controller.test.support.js';
import { backupWorld, day, fillDisk, smallDisk } from './backup.test.support.js';
import { s3Destination } from './s3-destination.js';
import { startSeaweed } from './seaweedfs.test.support.js';

async function cluster(t: Test) {
  const home = fixture(t);
  const controller = await start(t, home, { backup: { folder: home } });
  const { parts } = controller;
  await parts.secrets.set('password', 'hunter2hunter2', admin);
  await apply(controller, specOf('one'));
  await ended(controller, 1);
  return { ...parts, home };
}

t.test('a good backup is restored, and the copy is removed, also that of a crash', async (t) => {
  const home = fixture(t);
  const scratch = join(home, 'data/drill');
  await mkdir(join(scratch, 'store'), { recursive: true });
  const controller = await start(t, home, { backup: { folder: home } });
  t.notOk(existsSync(scratch));
  await controller.parts.secrets.set('password', 'hunter2hunter2', admin);
  await apply(controller, specOf('one'));
  const { createdAt } = await controller.parts.backups.create('ann');
  t.match(await controller.parts.backups.drill(), {
    outcome: 'restored',
    text: /^Restored the backup of [\d-]{10}T[\d:]{8}Z in \d+\.\d s$/,
    backupAt: createdAt,
    seconds: Number,
  });
  t.notOk(existsSync(scratch));
});

t.test('a cut file, a wrong key and lost backups are reported', async (t) => {
  const { backups, home } = await cluster(t);
  const { name, bytes } = await backups.create('ann');
  await truncate(join(home, name), bytes - 1);
  t.match(await backups.drill(), { outcome: 'failed', text: /was cut short$/, seconds: null });
  await backups.create('ann');
  await rm(join(home, 'data/backup.key'));
  t.match(await backups.drill(), { outcome: 'failed', text: /^The key doesn't open/ });
  for (const file of await readdir(home)) if (file.endsWith('.age')) await rm(join(home, file));
  t.match(await backups.drill(), { outcome: 'failed', text: /are gone$/, backupAt: null });
});

t.test("a backup without its spec, or with a secret that can't be opened, is reported", async (t) => {
  const { backups, store } = await cluster(t);
  const drillWith = async (key: string, change: (text: string) => string) => {
    const { value = Buffer.of() } = (await store.get(key)) ?? {};
    const changed = Buffer.from(change(Buffer.from(value).toString()));
    await store.transact({ writes: [{ type: 'put', key, value: changed }] });
    await backups.create('ann');
    await store.transact({ writes: [{ type: 'put', key, value }] });
    return backups.drill();
  };
  t.match(await drillWith(keys.head, (text) => text.replace('"latest":1', '"latest":2')), {
    outcome: 'failed',
    text: /revision 2/,
  });
  const [secret] = await store.list(keys.secretValues);
  t.match(await drillWith(secret?.key ?? '', (text) => text.replace('"sealed":"', '$&AAAA')), {
    outcome: 'failed',
    text: /password/,
  });
});

t.test('the last backup that was restored stays, and all stay while none is known to restore', async (t) => {
  const folder = t.testdir();
  const world = await backupWorld(t, folder, { folder });
  const backups = await world.start();
  const first = world.now;
  const daysAfter = async (count: number) => {
    for (let left = count; left > 0; left--) {
      world.now += day;
      await backups.runIfDue();
    }
    return (await backups.list()).backups.map(({ createdAt }) => (createdAt - first) / day);
  };
  await writeFile(join(folder, (await backups.list()).backups[0]?.name ?? ''), '');
  t.has(await backups.drill(), { outcome: 'failed' });
  t.same(await daysAfter(2), [2, 1, 0]);
  t.has(await backups.drill(), { outcome: 'restored' });
  t.same(await daysAfter(3), [5, 4, 2]);
  await backups.drill();
  t.same(await daysAfter(1), [6, 5]);
});

t.test('a drill without room says so', { skip: needs('mount') }, async (t) => {
  const disk = smallDisk();
  const backups = await (await backupWorld(t, disk, { folder: t.testdir() })).start();
  fillDisk(disk);
  t.match(await backups.drill(), { outcome: 'no-room', text: /17 MiB needed, 0 MiB free$/ });
});

t.test('a damaged and a missing upload are reported', { skip: needs('seaweedfs', 'curl') }, async (t) => {
  const s3 = await (await startSeaweed(t)).bucket('backups');
  const content = randomBytes(1000);
  const upload = { kind: 'upload', sha256: sha256(content), bytes: 1000, read: async () => content } as const;
  const target = { s3, revision: 1, files: async () => [upload] };
  const backups = await (await backupWorld(t, t.testdir(), {}, async () => target)).start();
  t.has(await backups.drill(), { outcome: 'restored' });
  const [bucket, name] = [s3Destination(s3), `shoal-c1-${upload.sha256}.0`];
  await bucket.write(name, Readable.from([(await buffer(bucket.read(name))).subarray(0, -1)]));
  t.match(await backups.drill(), { outcome: 'failed', text: /\.0 is damaged/ });
  await bucket.remove(name);
  t.match(await backups.drill(), { outcome: 'failed', text: /\.0 doesn't exist$/ });
});
