// Programs from conda-forge that only tests need, each in an environment below out/. Only --install gets missing ones.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Prints the paths of `programs` as JSON, by name, from the environment out/NAME with `packages`, such as `python=3.10`. */
export function printCondaPrograms(name, packages, programs) {
  const environment = join(import.meta.dirname, '../../out', name);
  const stamp = join(environment, 'installed.txt');
  // The environment's programs contain its path, so a clone that was moved needs a new one.
  const wanted = [environment, ...packages].join('\n');
  try {
    if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== wanted) {
      install(environment, packages);
      writeFileSync(stamp, wanted);
    }
    const paths = programs.map((program) => [program, join(environment, 'bin', program)]);
    console.log(JSON.stringify(Object.fromEntries(paths)));
  } catch (error) {
    console.error(error.message);
    process.exitCode = 1;
  }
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
