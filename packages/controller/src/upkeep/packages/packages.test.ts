import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { version } from '@shoal/common';
import t from 'tap';
import { Packages } from './packages.js';

const debian = { format: 'deb', architecture: 'amd64', system: 'debian-12' } as const;
const own = (suffix: string) => ({ [`shoal${suffix}`]: `shoal${suffix}`, [`shoal-agent${suffix}`]: 'agent' });
const added = (name: string, system: string) => ({
  ...debian,
  name,
  system,
  version: '1',
  file: `${name}.deb`,
  bytes: 5,
  sha256: name,
  control: '',
});
const root = t.testdir({
  bundled: { ...own(`_${version}_amd64.deb`), ...own(`-${version}-1.x86_64.rpm`) },
  libraries: { 'debian-12': { 'libatomic1_12_amd64.deb': 'library' } },
  staged: own('_99.0.0_arm64.deb'),
  repository: {
    'shoal-packages.json': JSON.stringify([
      added('web', 'debian-12'),
      added('lost', 'debian-12'),
      added('new', 'debian-13'),
    ]),
    'debian-12': { amd64: { 'web.deb': 'hello' } },
  },
});
const below = (path: string) =>
  new Packages(
    Object.fromEntries(
      ['bundled', 'libraries', 'staged', 'repository'].map((name) => [name, join(path, name)]),
    ),
  );
const packages = below(root);

t.test("a new host gets the controller's version, and only libraries of its own release", async (t) => {
  t.match(await packages.forHost(debian), {
    packages: [{ name: 'shoal' }, { name: 'shoal-agent' }],
    dependencies: [{ name: 'libatomic1' }],
  });
  t.same((await packages.forHost({ ...debian, system: 'debian-13' })).dependencies, []);
  t.match(await packages.forHost({ format: 'rpm', architecture: 'x86_64' }), {
    packages: [{ file: /rpm$/ }],
  });
  await t.rejects(packages.forHost({ ...debian, architecture: 'aarch64' }), {
    message: /for arm64/,
    hint: /^Copy/,
  });
  await t.rejects(below(join(root, 'clone')).forHost(debian), { code: 'not_found', hint: /npm run package/ });
});

t.test('a replaced file is served under its new checksum', async (t) => {
  const checksum = async () => (await packages.forHost(debian)).packages[0]?.sha256 ?? '';
  const before = await checksum();
  writeFileSync(join(root, `bundled/shoal_${version}_amd64.deb`), 'rebuilt');
  t.equal(await text(packages.read(await checksum())), 'rebuilt');
  await t.rejects(text(packages.read(before)), { code: 'not_found' });
});

t.test('a step gets the packages of its platform, in parts', async (t) => {
  t.same(
    (await packages.forStep({ ...debian, name: 'web' })).map(({ name }) => name),
    ['web', 'lost'],
  );
  t.same(await packages.forStep({ ...debian, name: 'new' }), []);
  t.same(await packages.forStep({ ...debian, name: 'web', architecture: 'arm64' }), []);
  t.equal(String(await packages.part('web', 2)), 'llo');
  t.equal(String(await packages.part('web', 5)), '');
  await t.rejects(packages.part('lost', 0), { code: 'not_found', hint: /Add it again/ });
});

t.test('the index is read only at the start of a download', async (t) => {
  const directory = t.testdir({
    repository: {
      'shoal-packages.json': JSON.stringify([added('web', 'debian-12')]),
      'debian-12': { amd64: { 'web.deb': 'hello' } },
    },
  });
  const served = below(directory);
  await served.part('web', 0);
  writeFileSync(join(directory, 'repository/shoal-packages.json'), '[]');
  t.equal(String(await served.part('web', 2)), 'llo');
  await t.rejects(served.part('web', 0), { code: 'not_found' });
});
