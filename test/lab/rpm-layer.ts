import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached, ensureBase } from './base.js';
import { run } from './command.js';

const script = join(import.meta.dirname, '..', '..', 'lab', 'rpm-layer.sh');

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
