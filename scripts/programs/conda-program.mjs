// Programs from conda-forge that only tests need, each in an environment below out/. Only --install gets missing ones.

import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { printPrograms } from './environment.mjs';

/** Prints the paths of `programs` as JSON, by name, from the environment out/NAME with `packages`, such as `python=3.10`. */
export function printCondaPrograms(name, packages, programs) {
  printPrograms(name, packages.join('\n'), programs, (environment) => install(environment, packages));
}

function install(environment, packages) {
  const names = packages.join(' ');
  if (!process.argv.includes('--install')) throw new Error(`${names} is not installed: add --install`);
  console.error(`Installing ${names} from conda-forge ...`);
  rmSync(environment, { recursive: true, force: true });
  const args = ['create', '-qy', '-p', environment, '--override-channels', '-c', 'conda-forge', ...packages];
  const { status, stderr, error } = spawnSync('micromamba', args, { encoding: 'utf8' });
  if (error !== undefined) throw new Error(`${names} needs micromamba: see https://mamba.readthedocs.io`);
  if (status !== 0) throw new Error(`micromamba ${args.join(' ')} failed: ${stderr}`);
}
