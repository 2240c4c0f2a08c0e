// Python packages from PyPI that only tests need, each set in a virtual environment below out/. Only --install gets missing ones.

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { installPackages } from './debian-packages.mjs';
import { printPrograms } from './environment.mjs';

const root = join(import.meta.dirname, '../..');

/** Prints the paths of `programs` as JSON, by name, from the environment out/NAME with the packages in the file `requirements`. */
export function printPythonPrograms(name, requirements, programs) {
  const contents = readFileSync(join(root, requirements), 'utf8');
  printPrograms(name, contents, programs, (environment) => install(environment, requirements));
}

function install(environment, requirements) {
  if (!process.argv.includes('--install'))
    throw new Error(`The packages in ${requirements} are not installed: add --install`);
  const problem = installPackages(['python3-venv']);
  if (problem !== undefined) throw new Error(problem);
  console.error(`Installing the packages in ${requirements} ...`);
  const run = (program, ...args) => execFileSync(program, args, { cwd: root, stdio: 'pipe' });
  run('/usr/bin/python3', '-m', 'venv', '--clear', environment);
  run(join(environment, 'bin/pip'), 'install', '--no-compile', '--only-binary=:all:', '-r', requirements);
}
