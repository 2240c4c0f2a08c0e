// Bundles the program that tests start (packages/common/src/testing/program.ts), unless it is up to date. The files that it
// reads are those of the repository.
import { copyFileSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { programFile } from '../../packages/common/dist/testing/program.js';
import { licenseKeysFile } from './license-keys.mjs';
import { addStarter, bundleProgram, sharedDirectories } from './program.mjs';
import { root } from './repository.mjs';

const directory = join(root, 'node_modules/.cache/shoal/program');

if (!programFile().startsWith(directory)) {
  rmSync(directory, { recursive: true, force: true });
  for (const [name, path] of Object.entries(sharedDirectories)) {
    const link = join(directory, 'share', name);
    mkdirSync(dirname(link), { recursive: true });
    // Relative, so that the checkout can be moved.
    symlinkSync(relative(dirname(link), join(root, path)), link);
  }
  await bundleProgram(directory);
  renameSync(join(directory, 'shoal.cjs'), join(directory, 'shoal-program.cjs'));
  addStarter(directory);
}
// The programs of another run may be reading it.
const keys = join(directory, 'trusted-license-keys.json');
copyFileSync(licenseKeysFile(), `${keys}.new`);
renameSync(`${keys}.new`, keys);
