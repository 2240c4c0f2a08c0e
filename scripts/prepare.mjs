// npm runs this before it packs Shoal (`npm pack`, `npm install git+...`): puts the program, the console and the blueprints into dist/.
// It runs after `npm install` in a clone, too: nothing is packed then.
import '../bin/check-node.js';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import process from 'node:process';

const root = join(import.meta.dirname, '..');
const packs = ['pack', 'publish'].includes(process.env.npm_command);
const isElsewhere = process.env.npm_config_local_prefix !== root;

/** npm passes its options on, but those of Shoal's installation don't apply to its build. */
const env = {
  ...process.env,
  npm_config_global: 'false',
  npm_config_location: 'user',
  npm_config_include: 'dev',
};

if (packs || isElsewhere) {
  await makeProgram(join(root, 'dist'));
  if (basename(root).startsWith('git-clone')) replaceGlobalLink();
}

function run(command, ...args) {
  const { status } = spawnSync(command, args, { env, stdio: ['ignore', 'inherit', 'inherit'] });
  if (status !== 0) process.exit(status ?? 1);
}

/**
 * For `npm install -g git+...`, npm replaces the package's new folder, and the dependencies in it, with a link to its
 * temporary clone. It would unpack Shoal through that link, delete the clone, and report success.
 */
function replaceGlobalLink() {
  const { name, dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const folder = join(process.env.npm_config_global_prefix, 'lib/node_modules', name);
  if (!existsSync(folder) || realpathSync(folder) !== root) return;
  rmSync(folder);
  mkdirSync(folder);
  const wanted = Object.entries(dependencies).map((entry) => entry.join('@'));
  run('npm', 'install', '--prefix', folder, '--no-save', '--ignore-scripts', '--no-audit', ...wanted);
}

async function makeProgram(directory) {
  // npm has installed the packages when it packs a clone of its own.
  const flags = existsSync(join(root, 'node_modules/typescript')) ? ['--installed'] : [];
  run(process.execPath, join(root, 'scripts/setup.mjs'), ...flags);
  const [
    { bundleProgram, sharedDirectories },
    { readLicenseKeys },
    { consoleLibraries, notices },
    { copyPublicProto },
  ] = await Promise.all([
    import('./package/program.mjs'),
    import('./package/license-keys.mjs'),
    import('./package/notices.mjs'),
    import('./package/proto.mjs'),
  ]);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);
  const inside = await bundleProgram(directory);
  writeFileSync(join(directory, 'LICENSES'), notices([...inside, ...consoleLibraries()]));
  writeFileSync(join(directory, 'trusted-license-keys.json'), (await readLicenseKeys()).text);
  for (const [name, path] of Object.entries(sharedDirectories)) {
    cpSync(join(root, path), join(directory, 'share', name), { recursive: true, dereference: true });
  }
  copyPublicProto(join(directory, 'share/proto'));
}
