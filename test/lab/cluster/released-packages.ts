import { execFileSync } from 'node:child_process';
import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory, cached } from '../machine/base.js';

/** 0.4.0. */
export const lastRelease = 'bc860c9f323de4a8e8da2ef8d3ea2ae470a2877f';
/** 0.3.0. */
export const releaseBeforeLast = 'bb5e8e596a47260794f0ff8c83ae5560079ba62e';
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
