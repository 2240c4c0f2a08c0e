import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Prints the paths of `programs` in out/NAME as JSON, by name. Calls `install` with that folder if `contents` has changed. */
export function printPrograms(name, contents, programs, install) {
  const environment = join(import.meta.dirname, '../../out', name);
  const stamp = join(environment, 'installed.txt');
  // The environment's programs contain its path, so a clone that was moved needs a new one.
  const wanted = `${environment}\n${contents}`;
  try {
    if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== wanted) {
      install(environment);
      writeFileSync(stamp, wanted);
    }
    const paths = programs.map((program) => [program, join(environment, 'bin', program)]);
    console.log(JSON.stringify(Object.fromEntries(paths)));
  } catch (error) {
    console.error(error.message);
    process.exitCode = 1;
  }
}
