import { join } from 'node:path';
import { readIfExists, writeFileAtomic } from '@shoal/common';
import { newSecret } from '../../people/access/secrets.js';

/** Reads the token in `<dataDir>/metrics-token` (mode 0600), which is created at the first start. */
export async function readMetricsToken(dataDir: string): Promise<string> {
  const path = join(dataDir, 'metrics-token');
  const stored = (await readIfExists(path))?.trim() ?? '';
  if (stored.length >= 16) return stored;
  const token = newSecret();
  await writeFileAtomic(path, `${token}\n`, { mode: 0o600 });
  return token;
}
