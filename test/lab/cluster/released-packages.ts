import { execFileSync } from 'node:child_process';
import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory, cached } from '../machine/base.js';

/** 0.3.0. */
export const lastRelease = 'bb5e8e596a47260794f0ff8c83ae5560079ba62e';
/** 0.2.0. */
export const releaseBeforeLast = '46fb25b166a3fb0abcc5a68c2228b861a3ea1a9c';
const repository = join(import.meta.dirname, '../../../..');

/**
 * The directory with the packages of a released commit. The first call builds them with that commit's own scripts and
 * libraries, which takes about two minutes and needs the npm registry. They count the licenses of the lab's vendor.
 */
export function releasedPackages(commit: string = lastRelease): Promise<string> {
  return cached(`released-${commit.slice(0, 8)}`, async (directory) => {
    const checkout = mkdtempSync(join(cacheDirectory(), 'checkout-'));
    try {
      const input = execFileSync('git', ['archive', commit], { cwd: repository, maxBuffer: 2 ** 28 });
      execFileSync('tar', ['-x', '-C', checkout], { input });
      const { SHOAL_LAB_PACKAGES: _, ...env } = {
        ...process.env,
        SHOAL_LAB_PACKAGES: '',
        SHOAL_LAB_CACHE: cacheDirectory(),
      };
      for (const script of ['scripts/setup.mjs', 'scripts/package/lab-packages.mjs'])
        execFileSync(process.execPath, [script], {
          cwd: checkout,
          env,
          stdio: ['ignore', 'ignore', 'inherit'],
        });
      renameSync(join(checkout, 'node_modules/.cache/shoal/lab-packages'), directory);
    } finally {
      rmSync(checkout, { recursive: true, force: true });
    }
  });
}
