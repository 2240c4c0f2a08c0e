import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { listed, readIfExists } from '@shoal/common';

/** Code of a package that is still mapped although its file was replaced. Shoal restarts itself. */
const replacedCode = /^\S+ r-xp .* \/(?:usr\/)?(?:lib|s?bin)(?!\/shoal\/)\S* \(deleted\)$/m;

/**
 * Why installed updates aren't in effect until the host reboots; empty if they are. Debian only writes
 * /run/reboot-required for a few packages, so kernels and processes are checked as well.
 * `bootedAt`: ms since the epoch.
 */
export async function rebootReason(bootedAt: number, root: string = '/'): Promise<string> {
  if ((await readIfExists(join(root, 'run/reboot-required'))) !== undefined) return 'a package requires it';
  for (const name of await readdir(join(root, 'boot')).catch(() => [])) {
    const kernel = /^vmlinu[xz]-/.test(name) ? await stat(join(root, 'boot', name)).catch(() => null) : null;
    if (kernel !== null && kernel.ctimeMs > bootedAt) return 'a new kernel is installed';
  }
  const programs = new Set<string>();
  for (const pid of (await readdir(join(root, 'proc'))).filter((name) => /^\d+$/.test(name))) {
    const read = (file: string) => readFile(join(root, 'proc', pid, file), 'utf8').catch(() => '');
    if (replacedCode.test(await read('maps'))) programs.add((await read('comm')).trim());
  }
  return programs.size === 0 ? '' : `replaced code is still in use by ${listed([...programs].sort(), 3)}`;
}
