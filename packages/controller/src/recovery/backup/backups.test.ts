import { randomBytes } from 'node:crypto';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { readControllerConfig } from '../../config.js';
import { admin, apply, ended, fixture, specOf, start } from '../../controller.test.support.js';
import { backupWorld, day, fillDisk, smallDisk } from './backup.test.support.js';
import { backupName } from './names.js';

async function scheduled(t: Test, elsewhere?: string) {
  const directory = t.testdir();
  const folder = elsewhere ?? join(directory, 'my backups');
  const world = await backupWorld(t, directory, { folder });
  const backups = await world.start();
  const after = (ms: number) => {
    world.now += ms;
    return backups.runIfDue();
  };
  const first = world.now;
  const days = async () => (await backups.list()).backups.map(({ createdAt }) => (createdAt - first) / day);
  return { world, backups, folder, after, days };
}

t.test('one backup is made per interval, also across restarts, and the newest are kept', async (t) => {
  const { world, backups, after, days } = await scheduled(t);
  await after(day - 1);
  await (await world.start()).stop();
  t.same(await days(), [0]);
  await after(1);
  await after(day);
  t.same(await days(), [2, 1]);
  t.has(backups.view(), { lastGoodAt: world.now, nextAt: world.now + day });
  await after(-10 * day);
  t.same(await days(), [2, -8], "a clock that is set back doesn't stop backups");
});

t.test("other files stay, and a crash's leftovers are removed", async (t) => {
  const { world, folder, after } = await scheduled(t);
  const others = ['notes.txt', backupName('c2', 1)];
  for (const name of [...others, `.${backupName('c1', 1)}.abc.tmp`]) await writeFile(join(folder, name), '');
  await after(day);
  await after(day);
  t.same(
    await readdir(folder),
    [...others, backupName('c1', world.now - day), backupName('c1', world.now)].sort(),
  );
});

t.test('a controller on hold displaces no backups, and reports that they are overdue', async (t) => {
  const { world, backups, after, days } = await scheduled(t);
  await after(day);
  world.isHeld = true;
  await after(3 * day);
  t.match(backups.notices(), [{ code: 'backup-overdue', text: /3 d old/ }]);
  await backups.create('ann');
  t.same(await days(), [4, 1, 0]);
});

t.test('after a restore, nothing is written or removed until somebody asks for a backup', async (t) => {
  const { world, backups, days } = await scheduled(t);
  await backups.stop();
  await world.store.transact({ writes: [putJson(keys.restored, { at: world.now, by: 'ann', backupAt: 1 })] });
  await (await world.start()).stop();
  world.now += 5 * day;
  const restarted = await world.start();
  t.same(await days(), [0]);
  t.has(restarted.view(), { nextAt: null, isPaused: true });
  t.same(
    restarted.notices().map(({ code }) => code),
    ['backups-paused'],
  );
  await restarted.create('ann');
  world.now += day;
  await restarted.runIfDue();
  t.same(await days(), [6, 5]);
});

t.test("a backup in a folder of the controller's disk hasn't left its host", async (t) => {
  const { world, backups } = await scheduled(t);
  t.has(backups.view(), { lastGoodAt: world.now, leftHostAt: null });
});

t.test('a failure is a notice until the retry succeeds', async (t) => {
  const { backups, folder, after } = await scheduled(t);
  await rm(folder, { recursive: true });
  await writeFile(folder, '');
  await t.rejects(backups.create('ann'));
  await rm(folder);
  await after(599_999);
  t.match(backups.notices(), [{ code: 'backup-failed', text: /can't be used.*ReadWritePaths/ }]);
  await after(1);
  t.same(backups.notices(), []);
});

t.test('a full disk costs no earlier backup', { skip: needs('mount') }, async (t) => {
  const disk = smallDisk();
  const { world, backups, after, days } = await scheduled(t, disk);
  await world.store.transact({ writes: [{ type: 'put', key: 'large', value: randomBytes(500_000) }] });
  const free = fillDisk(disk);
  await after(day);
  t.match(backups.notices(), [
    { code: 'backup-failed', text: /Not enough space .* 17 MiB needed, 0 MiB free/ },
  ]);
  await free();
  t.equal((await readdir(disk)).length, 1);
  await after(day);
  t.same(await days(), [2, 0]);
});

t.test("a backup doesn't leave its disk nearly full", { skip: needs('mount') }, async (t) => {
  const disk = smallDisk();
  const { world, backups, after, days } = await scheduled(t, disk);
  const writes = Array.from(
    { length: 18 },
    (_, at) => ({ type: 'put', key: `large/${at}`, value: randomBytes(500_000) }) as const,
  );
  for (const write of writes) await world.store.transact({ writes: [write] });
  await after(day);
  t.match(backups.notices(), [{ code: 'backup-failed', text: /Not enough space/ }]);
  t.same(await days(), [0]);
  t.equal((await readdir(disk)).length, 1);
});

t.test('without settings, daily backups begin with the first revision, and raise no notice', async (t) => {
  const home = fixture(t);
  const controller = await start(t, home);
  const { backups } = controller.parts;
  await backups.runIfDue();
  const destination = join(home, 'data/backups');
  t.has(backups.view(), { lastGoodAt: null, nextAt: null, destination, isDefault: true });
  t.has(await backups.drill(), { outcome: 'not-tried' });
  await apply(controller, specOf('one'));
  await ended(controller, 1);
  await backups.runIfDue();
  t.equal(backups.view().nextAt, (backups.view().lastGoodAt ?? 0) + day);
  t.equal((await readdir(destination)).length, 1);
  t.same(backups.notices(), []);
  t.has(await backups.drill(), { outcome: 'restored' });
});

t.test(
  "the default folder gets a backup at once on another host, and isn't paused by a restore",
  async (t) => {
    const directory = t.testdir();
    const world = await backupWorld(t, directory, {});
    await (await world.start()).stop();
    world.now += 1;
    await (await world.start()).stop();
    t.same(await readdir(join(directory, 'backups')), [backupName('c1', world.now - 1)]);
    await rm(join(directory, 'backups'), { recursive: true });
    await world.store.transact({
      writes: [putJson(keys.restored, { at: world.now, by: 'ann', backupAt: 1 })],
    });
    const backups = await world.start();
    t.same(await readdir(join(directory, 'backups')), [backupName('c1', world.now)]);
    t.same(backups.notices(), []);
  },
);

t.test('"every: never" turns the schedule off', async (t) => {
  const { backup } = await readControllerConfig({ config: { backup: { every: 'never' } } });
  const backups = await (await backupWorld(t, t.testdir(), backup)).start();
  t.has(backups.view(), { lastGoodAt: null, nextAt: null, destination: null });
  t.has(await backups.drill(), { outcome: 'not-tried', text: 'Backups are turned off' });
});

t.test("a backup without the secrets' key doesn't count", async (t) => {
  const { world, backups, after, days } = await scheduled(t);
  await world.store.transact({
    writes: [putJson(keys.secret('a'), {}), putJson(keys.secretsKey, { fingerprint: 'f' })],
  });
  await after(day);
  t.match(backups.notices(), [{ code: 'backup-failed', text: /secrets.key is missing/ }]);
  t.same(await days(), [0]);
});

t.test('a download counts only once it is confirmed', async (t) => {
  const world = await backupWorld(t, t.testdir(), { everyMs: Number.POSITIVE_INFINITY });
  const backups = await world.start();
  for await (const _ of backups.download(admin)) break;
  let sha256 = '';
  for await (const { backup } of backups.download(admin)) sha256 = backup?.sha256 ?? '';
  await t.rejects(backups.confirm('0'.repeat(64), 'ann'), { name: 'ShoalError', reason: 'backup-unknown' });
  t.equal(backups.view().lastGoodAt, null);
  await backups.confirm(sha256, 'ann');
  t.equal(backups.view().lastGoodAt, world.now);
});

t.test('mistakes in the settings are refused', async (t) => {
  const s3 = { url: 'http://127.0.0.1/bucket', accessKeyId: 'id', secretKeyFile: '/secret' };
  for (const backup of [
    { folder: 'relative' },
    { keep: 0 },
    { every: '5s' },
    { folder: '/b', s3 },
    { s3: { ...s3, url: 's3://bucket' } },
  ]) {
    await t.rejects(readControllerConfig({ config: { backup } }), { code: 'invalid_input' });
  }
});
