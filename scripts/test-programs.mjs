// Installs all programs that tests outside of the lab need: `node scripts/test-programs.mjs`, as root on Debian, after
// `npx tsc -b`. The list is in packages/common/src/testing/needs.ts. Exits with 1 if something is still missing.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { knownNeeds } from '@shoal/common/testing/needs';
import { installPackages } from './programs/debian-packages.mjs';

const root = join(import.meta.dirname, '..');
const all = Object.entries(knownNeeds);

function fail(message) {
  console.error(message);
  process.exitCode = 1;
}

const problem = installPackages([...new Set(all.flatMap(([, { packages }]) => packages ?? []))]);
if (problem !== undefined) fail(problem);
for (const [name, { packages, script, isMet }] of all) {
  if (script !== undefined) {
    spawnSync(process.execPath, [join(root, script), '--install'], {
      stdio: ['ignore', 'ignore', 'inherit'],
    });
  }
  if ((packages ?? script) !== undefined && !isMet()) fail(`${name} is still missing`);
}
