// ruff and mypy, in a virtual environment below out/: `node scripts/programs/python-tools.mjs [--install | --find]`. Prints their
// paths as JSON, {"ruff", "mypy"}. --install gets the versions in scripts/lint/requirements.txt from PyPI.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installPackages } from './debian-packages.mjs';

const environment = join(import.meta.dirname, '../../out/python-tools');
const requirements = join(import.meta.dirname, '../lint/requirements.txt');
const stamp = join(environment, 'installed.txt');
const bin = (name) => join(environment, 'bin', name);
// The environment's programs contain its path, so a clone that was moved needs a new one.
const wanted = `${environment}\n${readFileSync(requirements, 'utf8')}`;

try {
  if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== wanted) install();
  console.log(JSON.stringify({ ruff: bin('ruff'), mypy: bin('mypy') }));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}

function install() {
  if (!process.argv.includes('--install'))
    throw new Error('ruff and mypy are not installed: node scripts/programs/python-tools.mjs --install');
  const problem = installPackages(['python3-venv']);
  if (problem !== undefined) throw new Error(problem);
  console.error('Installing ruff and mypy ...');
  const run = (program, ...args) => execFileSync(program, args, { stdio: 'pipe' });
  run('/usr/bin/python3', '-m', 'venv', '--clear', environment);
  run(bin('pip'), 'install', '--no-compile', '--only-binary=:all:', '--requirement', requirements);
  writeFileSync(stamp, wanted);
}
