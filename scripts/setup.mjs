// Makes a fresh clone ready: installs the npm packages when they are missing or stale, compiles, builds the blueprints
// and the console, and bundles the command.
// `--installed`: the npm packages are there. `--test` also bundles the program that tests start. `--demo` compiles only
// what the demo runs.
// SHOAL_LICENSE_KEYS=FILE: whose licenses count in what is compiled here, as in packages: a list that `shoal license keygen --trust FILE` made.
import '../bin/check-node.js';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { placeLicenseKeys } from './package/license-keys.mjs';
import { digestOf } from './shared/digest.mjs';
import { lock } from './shared/lock.mjs';
import { note, run, step } from './shared/steps.mjs';
import { isCompiledByTypeScript, transpile } from './shared/transpile.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const has = (flag) => process.argv.includes(flag);

function fail(message) {
  note(message);
  process.exit(1);
}

const program = (command, ...args) => run(command, args, { cwd: root });
const script = (what, file) => step(what, () => program(process.execPath, file));

/** Waits for these steps, and exits if one has failed. */
async function finish(...steps) {
  if ((await Promise.all(steps)).includes(false)) process.exit(1);
}

/** A step that is skipped if the stamp of an earlier run holds the same digest. */
async function once(name, digest, isThere, what, action) {
  const stamp = join(root, 'node_modules/.cache/shoal', name);
  if (isThere && existsSync(stamp) && readFileSync(stamp, 'utf8') === digest) return true;
  return step(what, async () => {
    await action();
    mkdirSync(join(stamp, '..'), { recursive: true });
    writeFileSync(stamp, digest);
  });
}

function compile() {
  const tsc = join(root, 'node_modules/.bin/tsc');
  if (!has('--demo')) return program(tsc, '-b');
  return isCompiledByTypeScript(root) ? program(tsc, '-b', 'packages/cli') : transpile(root);
}

await lock(`build ${root}`, { onWait: () => note('Waiting for another build in this checkout ...') });
if (!has('--installed')) {
  await finish(
    once(
      'install',
      digestOf(root, ['package-lock.json'], process.version),
      existsSync(join(root, 'node_modules')),
      'Installing packages',
      () => program('npm', 'ci', '--no-audit', '--no-fund', '--loglevel=error'),
    ),
  );
}
await finish(step('Compiling', compile));
const licenseKeys = await placeLicenseKeys().catch(({ message }) => fail(message));
if (licenseKeys !== undefined) note(licenseKeys);
await finish(
  script('Building the blueprints', 'scripts/generate/blueprints.mjs'),
  once(
    'console',
    digestOf(root, ['packages/console', 'packages/common/src', 'docs', 'package-lock.json']),
    existsSync(join(root, 'packages/console/dist/index.html')),
    'Building the console',
    () => program('npm', 'run', 'build', '--workspace', '@shoal/console'),
  ),
  script('Bundling the command', 'scripts/package/bundle-for-checkout.mjs'),
);

if (has('--test')) await finish(script('Bundling the program', 'scripts/package/bundle-for-tests.mjs'));
