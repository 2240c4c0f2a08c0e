import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatTrustedLicenseKeys, type loadTrustedLicenseKeys, noTrustedLicenseKeys } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';

// Functions of the repository's own scripts.

const root = join(import.meta.dirname, '../../..');
const scripts = join(root, 'scripts');
const { digestOf } = (await import(join(scripts, 'shared/digest.mjs'))) as {
  digestOf(root: string, paths: readonly string[], salt?: string): string;
};
const { placeLicenseKeys, readLicenseKeys } = (await import(join(scripts, 'package/license-keys.mjs'))) as {
  placeLicenseKeys(compiled: string): Promise<string | undefined>;
  readLicenseKeys(): Promise<object>;
};
const { stageCommand } = (await import(join(scripts, 'package/stages.mjs'))) as {
  stageCommand(options: { directory: string; version: string; licenseKeys: string }): Promise<object>;
};
const { buildRpm } = (await import(join(scripts, 'package/rpm.mjs'))) as {
  buildRpm(options: { name: string; tree: string; version: string; date: number; out: string }): string;
};

t.test(
  'building an rpm in a folder with a space deletes no other folder',
  { skip: needs('rpm') },
  async (t) => {
    const directory = t.testdir({ My: {}, 'My Projects': { tree: { usr: { file: '' } } } });
    const out = join(directory, 'My Projects');
    t.ok(existsSync(buildRpm({ name: 'shoal', tree: join(out, 'tree'), version: '1.0.0', date: 1, out })));
    t.ok(existsSync(join(directory, 'My')));
  },
);

t.test('a digest depends on names and contents, not on the location', async (t) => {
  const first = t.testdir({ lock: 'one', source: { a: 'x', b: 'y', dist: { made: '1' } } });
  const moved = join(first, '../moved-elsewhere');
  cpSync(first, moved, { recursive: true });
  t.teardown(() => rmSync(moved, { recursive: true, force: true }));
  const of = (root: string, salt?: string): string => digestOf(root, ['lock', 'source', 'missing'], salt);
  const digest = of(first);
  t.equal(of(moved), digest, "moving a clone doesn't make it outdated");
  t.not(of(moved, 'v22'), digest);

  writeFileSync(join(moved, 'source/dist/made'), '2');
  mkdirSync(join(moved, 'node_modules'));
  t.equal(of(moved), digest, "build results don't count");
  writeFileSync(join(moved, 'source/a'), 'xy');
  writeFileSync(join(moved, 'source/b'), '');
  t.not(of(moved), digest, 'content that moves between files counts');
  writeFileSync(join(moved, 'source/a'), 'x');
  writeFileSync(join(moved, 'source/b'), 'y');
  t.equal(of(moved), digest);
  renameSync(join(moved, 'source/b'), join(moved, 'source/c'));
  t.not(of(moved), digest, 'and so do names');
});

const vendor = await TestVendor.create();
const list = formatTrustedLicenseKeys(vendor.trust);

/** Sets SHOAL_LICENSE_KEYS until the test ends. */
function nameKeys(t: Test, file: string): void {
  process.env['SHOAL_LICENSE_KEYS'] = file;
  t.teardown(() => delete process.env['SHOAL_LICENSE_KEYS']);
}

t.test('a checkout only trusts the keys in SHOAL_LICENSE_KEYS at its setup', async (t) => {
  const compiled = join(t.testdir({ 'keys.json': list }), 'dist');
  cpSync(join(root, 'packages/common/dist'), compiled, { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(compiled, '../node_modules'));
  cpSync(
    join(root, 'packages/common/trusted-license-keys.json'),
    join(compiled, '../trusted-license-keys.json'),
  );
  writeFileSync(join(compiled, '../package.json'), '{"type": "module"}');
  const there = (await import(join(compiled, 'license/trust-list.js'))) as {
    loadTrustedLicenseKeys: typeof loadTrustedLicenseKeys;
  };
  nameKeys(t, join(compiled, '../keys.json'));
  t.match(await placeLicenseKeys(compiled), `License keys trusted: ${vendor.key.kid} (Test vendor)`);
  t.strictSame(await there.loadTrustedLicenseKeys(), vendor.trust);
  process.env['SHOAL_LICENSE_KEYS'] = '';
  t.equal(await placeLicenseKeys(compiled), undefined);
  t.strictSame(await there.loadTrustedLicenseKeys(), noTrustedLicenseKeys);
});

t.test('a build without trusted keys says that it accepts no license', async (t) => {
  const { kid } = vendor.key;
  const revoked = [{ kid, reason: 'laptop lost', at: '2027-02-01T09:00:00Z' }];
  const text = formatTrustedLicenseKeys({ ...vendor.trust, revoked });
  nameKeys(t, join(t.testdir({ 'revoked.json': text }), 'revoked.json'));
  t.match(await readLicenseKeys(), {
    text,
    summary:
      /^warning: \S+revoked\.json trusts no key that it doesn't revoke \(revoked: 1\): .*takes no license/,
  });
});

t.test("a package can't be built with an invalid list of license keys", async (t) => {
  const dir = t.testdir({
    'cut.json': list.slice(0, -10),
    'other.json': list.replace('publicKey', 'key'),
    'empty.json': formatTrustedLicenseKeys(noTrustedLicenseKeys),
    'nothing.json': '',
  });
  nameKeys(t, '');
  for (const [file, message] of [
    ['none.json', /^SHOAL_LICENSE_KEYS: there is no file \S+\/none\.json$/],
    ['other.json', /^SHOAL_LICENSE_KEYS: \S+\/other\.json:3:5: missing key "publicKey"/],
    ['empty.json', /^SHOAL_LICENSE_KEYS: \S+\/empty\.json trusts no key; /],
    ['nothing.json', /^SHOAL_LICENSE_KEYS: \S+\/nothing\.json/],
  ] as const) {
    process.env['SHOAL_LICENSE_KEYS'] = join(dir, file);
    await t.rejects(readLicenseKeys(), { message }, file);
  }
  const { status, stderr } = spawnSync(
    process.execPath,
    [join(scripts, 'package.mjs'), '--no-build', '--no-rpm', '--out', join(dir, 'out')],
    { encoding: 'utf8', env: { ...process.env, SHOAL_LICENSE_KEYS: 'cut.json', INIT_CWD: dir } },
  );
  t.equal(status, 1);
  t.match(stderr, /^SHOAL_LICENSE_KEYS: \S+\/cut\.json:\d+:\d+: YAML syntax: .*\n$/);
  t.notOk(existsSync(join(dir, 'out')));
});

t.test("git ignores a vendor's keys and licenses", { skip: needs('git') }, (t) => {
  const cwd = t.testdir({ 'acme.pem': '', 'license-key.jwk': '', 'shop.license': '', 'readme.md': '' });
  cpSync(join(root, '.gitignore'), join(cwd, '.gitignore'));
  const git = (...args: string[]) => spawnSync('git', args, { cwd, encoding: 'utf8' });
  t.equal(git('init', '--quiet').status, 0);
  t.equal(git('ls-files', '--others', '--exclude-standard').stdout, '.gitignore\nreadme.md\n');
  t.end();
});

t.test(
  'an installed command trusts the keys in its package, and ignores the environment',
  { skip: needs('packaged-node') },
  async (t) => {
    const directory = t.testdir({ 'empty.json': formatTrustedLicenseKeys(noTrustedLicenseKeys) });
    await stageCommand({ directory, version: '1.0.0', licenseKeys: list });
    writeFileSync(join(directory, 'good.license'), await vendor.issue());
    writeFileSync(join(directory, 'other.license'), await (await TestVendor.create()).issue());
    const verify = (file: string) =>
      spawnSync(
        process.execPath,
        [join(directory, 'shoal/usr/lib/shoal/shoal.cjs'), 'license', 'verify', join(directory, file)],
        { encoding: 'utf8', env: { SHOAL_LICENSE_KEYS: join(directory, 'empty.json') } },
      );
    t.match(verify('good.license'), { status: 0, stdout: /customer {2}Test customer/ });
    t.match(verify('other.license'), {
      status: 3,
      stderr: /another vendor's, or newer than this build: upgrade Shoal, or ask the vendor\n/,
    });
  },
);

t.test('on another system, the scripts and the command say at once what to do', async (t) => {
  const errorOn = (platform: string, script: string) => {
    const pretend = `data:text/javascript,Object.defineProperty(process, 'platform', { value: '${platform}' })`;
    const { status, stderr } = spawnSync(process.execPath, [
      '--import',
      pretend,
      join(import.meta.dirname, '../../..', script),
    ]);
    return `${status} ${stderr}`;
  };
  for (const script of ['scripts/start.mjs', 'scripts/setup.mjs', 'scripts/prepare.mjs', 'bin/shoal.js'])
    t.match(errorOn('win32', script), /^1 .*Use WSL/, script);
  t.match(errorOn('darwin', 'scripts/start.mjs'), /^1 The demo needs Linux/);
});
