// npm runs this before it packs Shoal (`npm pack`, `npm install git+...`): puts the program, the console and the blueprints into dist/.
// It runs after `npm install` in a clone, too: nothing is packed then.
import '../bin/check-node.js';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';

const root = join(import.meta.dirname, '..');
const packs = ['pack', 'publish'].includes(process.env.npm_command);
const isElsewhere = process.env.npm_config_local_prefix !== root;

if (packs || isElsewhere) await makeProgram(join(root, 'dist'));

async function makeProgram(directory) {
  // npm has installed the packages when it packs a clone of its own.
  const flags = existsSync(join(root, 'node_modules/typescript')) ? ['--installed'] : [];
  const { status } = spawnSync(process.execPath, [join(root, 'scripts/setup.mjs'), ...flags], {
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  if (status !== 0) process.exit(status ?? 1);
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
