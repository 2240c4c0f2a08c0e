import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { createSigningKey, sha256, signPackage } from '@shoal/common';
import t, { type Test } from 'tap';
import { UploadFiles } from '../../changes/uploads/upload-files.js';
import { PackageUploads, type PackageUploadsDeps } from './package-uploads.js';

const key = createSigningKey();
const signed = { name: 'shoal', version: '2.0.0', architecture: 'amd64', bytes: 6, sha256: sha256('abcdef') };
const upload = {
  name: 'shoal.deb',
  bytes: 6,
  signature: JSON.stringify(signPackage(signed, [key.privateKeyPem])),
};

function create(t: Test, own: Partial<PackageUploadsDeps> = {}) {
  const directory = t.testdir({ keys: JSON.stringify([key.publicKeyPem]) });
  const files = new UploadFiles(join(directory, 'uploads'));
  const passed: string[] = [];
  const uploads = new PackageUploads({
    files,
    upgrades: { whileIdle: (work) => work() },
    stage: async (_packages, content) => {
      passed.push(await text(content));
      return [signed];
    },
    keysFile: join(directory, 'keys'),
    version: '1.0.0',
    ...own,
  });
  return { uploads, files, passed };
}

t.test('an interrupted upload continues, and only a complete one reaches the helper', async (t) => {
  const { uploads, files, passed } = create(t);
  await uploads.write({ ...upload, data: btoa('abc') });
  await t.rejects(uploads.add({ packages: [upload] }), /shoal.deb was cut off after 3 of 6 bytes/);
  t.same(await uploads.write(upload), { offset: 3 });
  await uploads.write({ ...upload, offset: 3, data: btoa('def') });
  await uploads.add({ packages: [upload] });
  t.same(passed, ['abcdef']);
  t.same(await files.list(), []);
});

t.test('a refused upload starts again from the beginning', async (t) => {
  const { uploads } = create(t, { stage: () => Promise.reject(new Error('refused')) });
  await uploads.write({ ...upload, data: btoa('abcxyz') });
  await t.rejects(uploads.add({ packages: [upload] }), /refused/);
  t.same(await uploads.write(upload), { offset: 0 });
});

for (const [own, message] of [
  [{ keysFile: '/nonexistent' }, 'trusts no signing key'],
  [{ stage: undefined }, "doesn't run from Shoal's Debian packages"],
  [{ version: '2.0.1' }, 'older than the installed'],
] as const)
  t.test(`nothing is stored: ${message}`, async (t) => {
    const { uploads, files } = create(t, own);
    await t.rejects(uploads.write({ ...upload, data: btoa('abc') }), new RegExp(message));
    t.same(await files.list(), []);
  });
