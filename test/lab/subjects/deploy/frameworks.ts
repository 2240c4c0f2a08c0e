import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from '../../machine/base.js';
import { run } from '../../machine/command.js';

/** A folder of test/interop/frameworks. */
export type Framework = 'django' | 'python' | 'node' | 'bullmq' | 'next' | 'spring';

/** The application's own files. Pages, styles and scripts contain the text `release-0`. */
export const sourcesOf = (framework: Framework): string =>
  join(import.meta.dirname, '../../../../interop/frameworks', framework);

const wheels = [
  'requirements.txt',
  // For the Python of this machine, of Debian 12 and of Debian 13.
  `/usr/bin/python3 -m venv .venv
    for version in '' --python-version=3.11 --python-version=3.13; do
      .venv/bin/pip download $version --no-deps --only-binary=:all: -r requirements.txt -d "$0"
    done
    printf '[global]\\nno-index = true\\nfind-links = /etc/xdg/pip\\n' > "$0/pip.conf"`,
] as const;

const modules = [
  'package-lock.json',
  'npm ci --cache "$0" --no-audit --no-fund --no-update-notifier',
] as const;

/** For each, the file that pins its packages, and a script that downloads them to $0. */
const downloads: Readonly<Record<Framework, readonly [pins: string, script: string]>> = {
  django: wheels,
  python: wheels,
  node: modules,
  bullmq: modules,
  next: modules,
  spring: ['pom.xml', 'mvn --batch-mode --quiet -Dmaven.repo.local="$0" package'],
};

/** A directory with the framework's packages, which stands in for their registry. The first call needs the network. */
export function ensureDependencies(framework: Framework): Promise<string> {
  const [pins, script] = downloads[framework];
  const hash = createHash('sha256')
    .update(script)
    .update(readFileSync(join(sourcesOf(framework), pins)));
  return cached(`${framework}-${hash.digest('hex').slice(0, 12)}`, async (path) => {
    const work = `${path}.partial`;
    const [project, packages] = [join(work, 'project'), join(work, 'packages')];
    cpSync(sourcesOf(framework), project, { recursive: true });
    mkdirSync(packages, { recursive: true });
    await run(['sh', '-ec', `cd "$1"; ${script}; chmod -R a+rX "$0"`, packages, project], {
      timeoutMs: 600_000,
    });
    renameSync(packages, path);
    rmSync(work, { recursive: true });
  });
}

/** An image of one pixel, as base64. */
export const pixelPng =
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==';
