import { createHash } from 'node:crypto';
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory, cached, withBase } from '../machine/base.js';
import { run } from '../machine/command.js';
import { packageFiles, packagesDirectory, type ShoalPackage } from './shoal.js';

const script = join(import.meta.dirname, '../../../lab/machine/installed-layer.sh');
const prefix = 'installed-';
const keptMs = 24 * 3_600_000;

/**
 * A layer for `createLab` in which apt has installed these packages. Installing them on each host would double
 * the processor time that a cluster needs to form. `below`: layers that it lies on; the result includes them.
 */
export async function ensureInstalledLayer(
  packages: readonly ShoalPackage[],
  below?: string,
): Promise<string> {
  const under = below === undefined ? [] : [below];
  const base = await withBase(below);
  const directory = packagesDirectory();
  const files = packageFiles(directory, ...packages);
  const builds = files.map((file) => [directory, file, statSync(join(directory, file)).mtimeMs]);
  const key = createHash('sha256').update(base).update(JSON.stringify(builds)).digest('hex').slice(0, 12);
  const installed = await cached(`${prefix}${key}`, async (layer) => {
    removeOldLayers();
    await run(['unshare', '--mount', 'sh', script, base, layer, directory, ...files], { timeoutMs: 300_000 });
  });
  return [installed, ...under].join(':');
}

/** Each build of the packages gets new layers. Recent ones stay, because another run may use them. */
function removeOldLayers(): void {
  for (const name of readdirSync(cacheDirectory()).filter((name) => name.startsWith(prefix))) {
    const path = join(cacheDirectory(), name);
    const changed = statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? Date.now();
    if (Date.now() - changed > keptMs) rmSync(path, { recursive: true, force: true });
  }
}
