import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory } from '../machine/base.js';
import { makePackages, packageFiles, type ShoalPackage } from './shoal.js';

/** The version of all builds. */
export const nextVersion = '9.0.0';
/** Where hosts see the builds, each in a directory with its name. */
export const buildsMount = '/opt/shoal-builds';

/** How a build differs from the good one: a file in one of its packages is edited. */
export interface Fault {
  readonly name: ShoalPackage;
  readonly file: string;
  readonly edit: (text: string) => string;
}

/**
 * Makes a build for each fault, from the packages in `source`. Without that, it first makes the build `good`. Returns their
 * directory, which the caller removes.
 */
export async function makeBuilds(faults: Readonly<Record<string, Fault>>, source?: string): Promise<string> {
  const directory = mkdtempSync(join(cacheDirectory(), 'packages-'));
  chmodSync(directory, 0o755);
  const good = source ?? join(directory, 'good');
  if (source === undefined) await makePackages(nextVersion, good);
  for (const [build, fault] of Object.entries(faults)) {
    mkdirSync(join(directory, build));
    for (const file of packageFiles(good, 'shoal', 'shoal-agent', 'shoal-controller')) {
      const [from, target] = [join(good, file), join(directory, build, file)];
      if (file.startsWith(`${fault.name}_`)) repack(from, target, fault);
      else copyFileSync(from, target);
    }
  }
  return directory;
}

function repack(source: string, target: string, { file, edit }: Fault): void {
  const tree = `${target}.tree`;
  execFileSync('dpkg-deb', ['--raw-extract', source, tree]);
  writeFileSync(join(tree, file), edit(readFileSync(join(tree, file), 'utf8')));
  execFileSync('dpkg-deb', ['-Zzstd', '-z1', '--build', tree, target]);
  rmSync(tree, { recursive: true });
}
