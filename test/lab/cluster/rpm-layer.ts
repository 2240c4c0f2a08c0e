import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached, ensureBase } from '../machine/base.js';
import { run } from '../machine/command.js';
import { packageFiles, packagesDirectory, type ShoalPackage } from './shoal.js';

const repository = join(import.meta.dirname, '../../../..');
const script = join(repository, 'test/lab/machine/rpm-layer.sh');

/**
 * A layer for `createLab` that makes a host resemble Red Hat's family; rpm-layer.sh says how far. The first
 * call builds it, which needs the network.
 */
export async function ensureRpmLayer(): Promise<string> {
  const base = await ensureBase();
  const key = createHash('sha256').update(base).update(readFileSync(script)).digest('hex').slice(0, 12);
  return await cached(`rpm-${key}`, async (layer) => {
    await run(['unshare', '--mount', 'sh', script, base, layer], { timeoutMs: 600_000 });
  });
}

/** Makes .rpm packages of the files in the lab's Debian packages, by default with their version. */
export async function makeRpms(out: string, names: readonly ShoalPackage[], version?: string): Promise<void> {
  const { buildRpm } = await import(join(repository, 'scripts/package/rpm.mjs'));
  mkdirSync(out, { recursive: true });
  for (const file of packageFiles(packagesDirectory(), ...names)) {
    const [name, own] = file.split('_');
    const tree = join(out, `tree-${name}`);
    await run(['dpkg-deb', '--extract', join(packagesDirectory(), file), tree], { timeoutMs: 120_000 });
    buildRpm({ name, tree, version: version ?? own, date: Math.floor(Date.now() / 1000), out });
  }
}
