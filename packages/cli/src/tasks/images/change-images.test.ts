import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { archivePath, type ImageView, readImages, tarFileHeader } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { tinyDisk } from '@shoal/common/testing/tiny-disk';
import t from 'tap';
import { containerdDocker, hex, oldDocker, pack, sample } from './archives.test.support.js';
import { addImages, removeImages } from './change-images.js';
import { namedImages, refuseNeeded } from './choose-images.js';

const root = t.testdir();
const name = 'docker.io/library/app:1';
const [app, other, arm] = [sample('app'), sample('other'), sample('app', 'arm64')];
const files = oldDocker([app, ['app:1']]);
const saved = pack(root, files);
const content = readFileSync(saved);
const repository = () => mkdtempSync(join(root, 'images-'));
const add = (paths: string[], directory = repository(), name?: string) =>
  addImages(paths, directory, { name, signal: new AbortController().signal, onProgress() {} });

function file(bytes: string | Buffer): string {
  writeFileSync(join(root, hex(bytes)), bytes);
  return join(root, hex(bytes));
}

function skopeo(source: string, transport: string, as: string, ...flags: string[]): string {
  const path = join(repository(), 'copy.tar');
  execFileSync('skopeo', [
    '--insecure-policy',
    'copy',
    '--quiet',
    ...flags,
    `docker-archive:${source}`,
    `${transport}:${path}:${as}`,
  ]);
  return path;
}

t.test('the same image gives the same archive, however it is packed', async (t) => {
  const directory = repository();
  const [first] = await add([saved], directory);
  t.match(first, { name, architecture: 'amd64', id: app.id, unpackedBytes: 11_000 });
  const stored = archivePath(directory, first?.sha256 ?? '');
  t.equal(hex(readFileSync(stored)), first?.sha256);
  const others = [file(gzipSync(content)), pack(root, files, '--format=pax')];
  for (const path of others) t.match(await add([path], directory), [{ name, sha256: first?.sha256 }]);
  await t.test('by skopeo', { skip: needs('skopeo') }, async (t) => {
    const path = skopeo(stored, 'docker-archive', name);
    t.match(await add([path], directory), [{ name, sha256: first?.sha256 }]);
  });
  t.match(
    await add([stored], directory, name),
    [{ sha256: first?.sha256 }],
    'a stored file can be carried on',
  );
  t.equal((await readImages(directory)).length, 1);
});

t.test('OCI layouts are accepted, with gzip and zstd', { skip: needs('skopeo') }, async (t) => {
  for (const format of ['gzip', 'zstd'])
    t.match(await add([skopeo(saved, 'oci-archive', name, `--dest-compress-format=${format}`)]), [{ name }]);
  const both = await add([pack(root, containerdDocker(name, app, arm))]);
  t.same(
    both.map((one) => [one.name, one.id, one.unpackedBytes]),
    [
      [name, app.id, 11_000],
      [name, arm.id, 11_000],
    ],
  );
});

t.test('several images and tags keep their names', async (t) => {
  const directory = repository();
  const added = await add(
    [pack(root, oldDocker([app, ['a.test/a:1', 'a.test/a']], [other, ['a.test/b:1']]))],
    directory,
  );
  t.same(
    added.map((one) => one.name),
    ['a.test/a:1', 'a.test/a:latest', 'a.test/b:1'],
  );
  await removeImages(directory, (one) => one.name !== 'a.test/a:1');
  t.same(
    readdirSync(directory).sort(),
    [`${added[0]?.sha256}.tar`, 'shoal-images.json'],
    'a shared file stays',
  );
});

t.test('a replaced archive stays, and one in use is only removed by force', async (t) => {
  const directory = repository();
  await add([saved], directory);
  await add([pack(root, oldDocker([other, null])), pack(root, oldDocker([arm, null]))], directory, name);
  const all = (await readImages(directory)).map(
    (one): ImageView => ({ ...one, current: true, usedBy: ['web'], revisions: one.id === app.id ? [3] : [] }),
  );
  t.same(
    all.map(({ id }) => id),
    [app.id, other.id, arm.id],
  );
  t.throws(
    () => refuseNeeded(namedImages(all, ['app:1']), all),
    /Revision 3 uses docker.io\/library\/app:1 \(\w{12}\), for web/,
  );
  t.doesNotThrow(() => refuseNeeded(namedImages(all, [other.id.slice(7, 19), arm.id]), all));
  t.throws(() => namedImages(all, ['app']), /No such image: app/);
});

t.test('other files are refused with their cause, and nothing is added', async (t) => {
  const last = `${hex(`${app.config}2`)}/layer.tar`;
  const { [last]: _, ...incomplete } = files;
  const zipped = gzipSync(content);
  const cases: [string, RegExp][] = [
    [join(root, 'absent'), /No such file/],
    [root, /is a folder/],
    [file(''), /is empty/],
    [file(content.subarray(0, content.indexOf('appapp') + 9)), /is cut short: it has \d+ bytes/],
    [file(content.subarray(0, 1024)), /is cut short/],
    [file(zipped.subarray(0, -100)), /is cut short: its compressed data ends early/],
    [file(Buffer.concat([zipped.subarray(0, -8), Buffer.alloc(8, 1)])), /can't be decompressed/],
    [file(gzipSync(zipped)), /is compressed twice/],
    [file('PK\x03\x04...'), /is a zip file/],
    [file(Buffer.from('28b52ffd00', 'hex')), /is compressed with zstd/],
    [file(Buffer.from('\ufeffmanifest', 'utf16le')), /PowerShell/],
    [file('<html>404</html>'), /isn't a tar archive/],
    [pack(root, { 'bin/sh': '', 'manifest.json': '{}' }), /is a root file system/],
    [pack(root, { 'notes.txt': '' }), /without an image/],
    [pack(root, { 'app/manifest.json': '[]' }), /has its image in the folder "app"/],
    [pack(root, incomplete), /is incomplete: .*layer.tar" is missing/],
    [pack(root, { ...files, [last]: { link: '/etc/passwd' } }), /is incomplete/],
    [pack(root, { ...files, [last]: 'other' }), /layer 3 of 3 doesn't match its digest/],
    [pack(root, { ...files, [`${hex(app.config)}.json`]: other.config }), /is damaged: .*json" is invalid/],
    [pack(root, oldDocker([app, null])), /an image without a name/],
    [pack(root, oldDocker([sample('x', 'amd64', 'windows'), ['x']])), /an image for "windows"/],
  ];
  const directory = repository();
  for (const [path, message] of cases)
    await t.rejects(add([saved, path], directory), message, String(message));
  await t.test('an OCI layout with only a tag', { skip: needs('skopeo') }, async (t) => {
    await t.rejects(add([saved, skopeo(saved, 'oci-archive', 'v1')], directory), /an image without a name/);
  });
  await t.rejects(
    add([pack(root, oldDocker([app, ['a']], [other, ['b']]))], directory, name),
    /several images for amd64/,
  );
  t.same(readdirSync(directory), []);
});

t.test('a small archive that lists an image over and over is refused', async (t) => {
  const config = JSON.stringify({ os: 'linux', architecture: 'amd64', padding: 'x'.repeat(4e6) });
  const listing = (entries: object[]) => pack(root, { config, 'manifest.json': JSON.stringify(entries) });
  const tags = Array.from({ length: 1001 }, (_, tag) => `app:${tag}`);
  await t.rejects(add([listing(Array(20).fill({ Config: 'config', RepoTags: [name] }))]), /too many images/);
  await t.rejects(add([listing([{ Config: 'config', RepoTags: tags }])]), /too many images or names/);
});

t.test("an image that doesn't fit is refused before it is read", { skip: needs('mount') }, async (t) => {
  const disk = tinyDisk(20 * 1024);
  const config = JSON.stringify({ os: 'linux', architecture: 'amd64', rootfs: { diff_ids: [app.id] } });
  const manifest = JSON.stringify([{ Config: 'config', RepoTags: [name], Layers: ['layer'] }]);
  const huge = file('');
  for (const [entry, text] of Object.entries({ config, 'manifest.json': manifest }))
    appendFileSync(huge, Buffer.concat([tarFileHeader(entry, text.length), Buffer.from(text)], 1024));
  appendFileSync(huge, tarFileHeader('layer', 20e9));
  truncateSync(huge, 20e9 + 4096);
  await t.rejects(
    add([huge], disk),
    /doesn't fit: it needs 18.6 GiB more, and the disk of .* has [34].\d MiB to spare/,
  );
  const zipped = file(gzipSync(Buffer.concat([tarFileHeader('layer', 30e6)], 31e6)));
  await t.rejects(add([zipped], disk), /doesn't fit/);
  t.same(readdirSync(disk), []);
});
