import { copyFileSync, readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { lockDirectory, readRepository, repositoryIndex, storedPath } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { tinyDisk } from '@shoal/common/testing/tiny-disk';
import t from 'tap';
import { addPackages, removePackages } from './change-repository.js';
import { buildDeb } from './debs.test.support.js';

const skip = needs('dpkg');
const root = t.testdir();
const deb = buildDeb.bind(undefined, root);
const add = (paths: string[], directory: string, system = 'debian-12') =>
  addPackages(paths, directory, { platform: { system, architecture: 'amd64' } });
const listed = async (directory: string) =>
  (await readRepository(directory)).map((one) => storedPath('', one)).sort();

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(root, name), content);
  return join(root, name);
}

t.test('versions and platforms stay apart, also in a folder that is carried', { skip }, async (t) => {
  const [bundle, target] = [join(root, 'bundle'), join(root, 'target')];
  await add([deb('web', '1'), deb('web', '1:2', 'all'), deb('shoal', '1.0.0', 'arm64')], bundle);
  await add([deb('web', '1')], bundle, 'ubuntu-24.04');
  const mask = process.umask(0o077);
  for (const _ of [1, 2]) await add([bundle], target, 'debian-13');
  process.umask(mask);
  t.same(await listed(target), [
    'debian-12/amd64/web_1_2_all.deb',
    'debian-12/amd64/web_1_amd64.deb',
    'shoal/arm64/shoal_1.0.0_arm64.deb',
    'ubuntu-24.04/amd64/web_1_amd64.deb',
  ]);
  t.equal(statSync(join(target, 'debian-12')).mode & 0o777, 0o755, 'the controller can read it');
  await removePackages(target, (all) => all.filter(({ system }) => system === 'debian-12'));
  t.equal((await listed(target)).length, 2);
  t.same(readdirSync(join(target, 'debian-12/amd64')), []);
});

t.test('if one file is refused, nothing is added', { skip }, async (t) => {
  const [target, changed, edited] = [join(root, 'refusing'), join(root, 'changed'), join(root, 'edited')];
  const good = deb('good', '1');
  await add([good], changed);
  copyFileSync(deb('other', '1'), join(changed, 'debian-12/amd64/good_1_amd64.deb'));
  const [entry] = await add([good], edited);
  writeFileSync(repositoryIndex(edited), JSON.stringify([{ ...entry, system: '..' }]));
  const huge = file('huge.deb', '');
  truncateSync(huge, 3 * 1024 ** 3);
  const cases: [string, RegExp][] = [
    [file('page.deb', '<html>'), /isn't a package/],
    [file('empty.deb', ''), /isn't a package/],
    [file('half.deb', readFileSync(good).subarray(0, 50_000)), /incomplete or damaged/],
    [join(root, 'absent.deb'), /No such file/],
    [huge, /larger than 2 GiB/],
    [root, /folder without a list/],
    [changed, /doesn't match its checksum/],
    [edited, /list of packages is damaged/],
  ];
  for (const [path, message] of cases) await t.rejects(add([good, path], target), { message });
  await t.rejects(add([good], good), { message: /can't be changed/ }, 'a file as the folder');
  const lock = await lockDirectory(target);
  await t.rejects(add([good], target), { message: /in use by process/ });
  await lock.release();
  t.same(readdirSync(target), []);
});

t.test("only Shoal's own, complete .rpm files are accepted", async (t) => {
  // A signature header with one entry, which declares that 64 bytes follow it.
  const rpm = Buffer.alloc(200);
  for (const [at, value] of Object.entries({ 0: 0xedabeedb, 104: 1, 108: 4, 112: 1000, 128: 64 }))
    rpm.writeUInt32BE(value, Number(at));
  const addRpm = (name: string, bytes: number) =>
    add([file(`${name}-1.2.0-1.aarch64.rpm`, rpm.subarray(0, bytes))], join(root, 'rpm'));
  t.match(await addRpm('shoal-agent', 200), [
    { name: 'shoal-agent', version: '1.2.0', architecture: 'arm64', format: 'rpm' },
  ]);
  for (const bytes of [10, 199]) await t.rejects(addRpm('shoal', bytes), { message: /incomplete/ });
  await t.rejects(addRpm('nginx', 200), { message: /isn't named like/ });
});

t.test("the controller's last disk space isn't used", { skip: needs('dpkg', 'mount') }, async (t) => {
  const disk = tinyDisk(1024);
  await t.rejects(add([deb('web', '1')], disk), { message: /no space left/ });
  t.same(readdirSync(disk), []);
});
