// Makes the packages: `npm run package` -> out/*.deb, and out/*.rpm if rpmbuild is installed.
//
//   --if-stale   do nothing when no input has changed since the last run
//   --no-build   take packages/*/dist as it is
//   --no-rpm     only make the Debian packages
//   --sign KEY   sign the .deb files with a key from `shoal upgrade key create`; can be repeated
//   --out DIR    write there instead of out/
//   --own-license                 trust a key of your own, and write a license without limits to out/shoal.license
//   SHOAL_PACKAGE_VERSION=1.2.3   another version than package.json's, for trying upgrades
//   SHOAL_LICENSE_KEYS=FILE       whose licenses count in this build: a list that `shoal license keygen --trust FILE` made
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildDeb, debianVersion } from './package/deb.mjs';
import { inputsDigest } from './package/inputs.mjs';
import { licenseKeysFile, readLicenseKeys, UnusableLicenseKeys } from './package/license-keys.mjs';
import { ownLicense } from './package/own-license.mjs';
import { root, sourceDate } from './package/repository.mjs';
import { buildRpm, hasRpmbuild } from './package/rpm.mjs';

const { values: flags } = parseArgs({
  options: {
    'own-license': { type: 'boolean' },
    'if-stale': { type: 'boolean' },
    'no-build': { type: 'boolean' },
    'no-rpm': { type: 'boolean' },
    sign: { type: 'string', multiple: true },
    out: { type: 'string', default: join(root, 'out') },
  },
});

// The modes in the packages are those asked for, whoever makes them.
process.umask(0o022);

const out = resolve(flags.out);
const version = debianVersion(
  process.env.SHOAL_PACKAGE_VERSION ?? JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version,
);
const stamp = join(out, '.inputs');
const withRpm = !flags['no-rpm'] && hasRpmbuild();
if (!flags['no-rpm'] && !withRpm) console.warn('warning: no .rpm packages: install "rpm" for its rpmbuild');

try {
  // It also installs the npm packages in a fresh clone.
  if (!flags['no-build'])
    execFileSync(process.execPath, ['scripts/setup.mjs'], {
      cwd: root,
      stdio: 'inherit',
      env: { ...process.env, SHOAL_LICENSE_KEYS: '' },
    });
  const own = flags['own-license'] ? trustOwnKey() : undefined;
  const digest = inputsDigest(`${version} ${withRpm}`, readFileSync(licenseKeysFile(), 'utf8'));
  if (flags['if-stale'] && existsSync(stamp) && readFileSync(stamp, 'utf8') === digest) {
    console.log(`Packages in ${out} are up to date (${version}).`);
  } else {
    await make(digest);
  }
  if (own !== undefined) {
    writeFileSync(join(out, 'shoal.license'), own.text);
    console.log(`${join(out, 'shoal.license')}: on the controller, run shoal license install shoal.license`);
    console.log(`Keep a copy of ${own.key}: a build with another key refuses this license.`);
  }
  if (flags.sign !== undefined) sign(flags.sign);
} catch (error) {
  if (!(error instanceof UnusableLicenseKeys)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}

function trustOwnKey() {
  if (process.env.SHOAL_LICENSE_KEYS)
    throw new UnusableLicenseKeys(
      'Use either --own-license or SHOAL_LICENSE_KEYS: a build has one list of keys.',
    );
  const own = ownLicense();
  process.env.SHOAL_LICENSE_KEYS = own.trust;
  return own;
}

function sign(keys) {
  const debs = readdirSync(out).flatMap((name) => (name.endsWith('.deb') ? join(out, name) : []));
  const words = ['upgrade', 'sign', ...debs, ...keys.flatMap((key) => ['--key', key])];
  process.exitCode =
    spawnSync(process.execPath, [join(root, 'packages/cli/bin/shoal.js'), ...words], { stdio: 'inherit' })
      .status ?? 1;
}

async function make(digest) {
  if (flags['no-build'])
    execFileSync(process.execPath, ['scripts/generate/blueprints.mjs'], { cwd: root, stdio: 'inherit' });
  // It needs the npm packages, which a fresh clone gets only above.
  const { stageAgent, stageCommand, stageController } = await import('./package/stages.mjs');
  const { previousRelease } = await import('../packages/common/dist/base/version-skew.js');
  const licenseKeys = await readLicenseKeys();
  console.log(licenseKeys.summary);
  const staging = join(out, 'staging');
  // Of an earlier run; what others keep there stays.
  rmSync(staging, { recursive: true, force: true });
  mkdirSync(staging, { recursive: true });
  for (const name of readdirSync(out)) {
    if (/\.(deb|deb\.sig|rpm)$/.test(name) || name === '.inputs') rmSync(join(out, name));
  }
  const date = sourceDate();
  const built = [];
  for (const stage of [stageCommand, stageAgent, stageController]) {
    const { name, tree } = await stage({ directory: staging, version, licenseKeys: licenseKeys.text, built });
    built.push(buildDeb({ name, tree, version, previousRelease, date, out }));
    console.log(built.at(-1));
    if (withRpm) console.log(buildRpm({ name, tree, version, date, out }));
  }
  rmSync(staging, { recursive: true });
  writeFileSync(stamp, digest);
}
