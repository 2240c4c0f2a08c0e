import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Builds a package of 100 kB in `root`, and returns its path. `more`: further lines of its control file. */
export function buildDeb(
  root: string,
  name: string,
  version: string,
  architecture = 'amd64',
  more = '',
): string {
  const tree = join(root, `${name} ${version} ${architecture} (ü)`);
  mkdirSync(join(tree, 'DEBIAN'), { recursive: true, mode: 0o755 });
  const control = `Package: ${name}\nVersion: ${version}\nArchitecture: ${architecture}\nMaintainer: m\nDescription: d\n`;
  writeFileSync(join(tree, 'DEBIAN/control'), `${control}${more}\n`);
  writeFileSync(join(tree, 'content'), randomBytes(100_000));
  execFileSync('dpkg-deb', ['-Zzstd', '-z1', '--build', tree]);
  return `${tree}.deb`;
}
