import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from './command.js';

/** A package without files. */
export interface LabPackage {
  readonly name: string;
  readonly version: string;
  readonly depends?: string;
  /** Shell commands that run when it is installed. */
  readonly postinst?: string;
}

/** Where hosts mount the repository. */
export const repositoryMount = '/opt/updates';

/** The content of a sources.list for the repository. */
export const repositorySources: string = ['lab', 'lab-security']
  .map((suite) => `deb [trusted=yes] copy:${repositoryMount} ${suite} main\n`)
  .join('');

const index = `set -e; cd "$1"; arch=$(dpkg --print-architecture); list=main/binary-$arch/Packages
mkdir -p "dists/$2/main/binary-$arch"; dpkg-scanpackages -m "pool/$2" > "dists/$2/$list"; cd "dists/$2"
printf 'Suite: %s\\nDate: %s\\nComponents: main\\nArchitectures: %s\\nSHA256:\\n %s %s %s\\n' "$2" "$(date -Ru)" "$arch" \\
  "$(sha256sum < $list | cut -c-64)" "$(wc -c < $list)" $list > Release`;

/** Builds packages, and adds them to a suite of the apt repository in this directory. */
export async function publish(
  directory: string,
  suite: 'lab' | 'lab-security',
  packages: readonly LabPackage[],
): Promise<void> {
  const pool = join(directory, 'pool', suite);
  const tree = join(directory, 'tree');
  for (const path of [pool, join(tree, 'DEBIAN')]) mkdirSync(path, { recursive: true, mode: 0o755 });
  for (const { name, version, depends = 'dpkg', postinst = '' } of packages) {
    const fields = `Package: ${name}\nVersion: ${version}\nDepends: ${depends}\nArchitecture: all\n`;
    writeFileSync(
      join(tree, 'DEBIAN/control'),
      `${fields}Maintainer: Lab <lab@shoal.invalid>\nDescription: test\n`,
    );
    writeFileSync(join(tree, 'DEBIAN/postinst'), `#!/bin/sh\nset -e\n${postinst}\n`, { mode: 0o755 });
    await run(['dpkg-deb', '--build', '-Zgzip', tree, pool]);
  }
  await run(['sh', '-c', index, 'sh', directory, suite]);
}
