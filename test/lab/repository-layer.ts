import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached, ensureBase } from './base.js';
import { run } from './command.js';

const scripts = join(import.meta.dirname, '../../lab');
const databasePackages = [
  'postgresql',
  'etcd-server',
  'python3-etcd',
  'stunnel4',
  'patroni',
  'pgbackrest',
  'default-jre-headless',
  'libfaketime',
];

/**
 * A layer for `createLab` whose package repository also has these packages. The first call builds it, which needs the
 * network.
 */
export async function ensureRepositoryLayer(name: string, packages: readonly string[]): Promise<string> {
  return await ensureLayer(name, 'repository-layer.sh', await ensureBase(), packages);
}

/** The repository has what the blueprints `postgresql` and `keycloak` install. */
export function ensureDatabaseLayer(): Promise<string> {
  return ensureRepositoryLayer('database', databasePackages);
}

/**
 * The layer `repository`, and above it one in which these packages are installed and Debian's own `units` are
 * disabled. That saves each host up to half a minute of processor time.
 */
export async function ensurePreinstalledLayers(
  name: string,
  repository: string,
  { packages, units }: { readonly packages: readonly string[]; readonly units: readonly string[] },
): Promise<string> {
  const lower = `${repository}:${await ensureBase()}`;
  const installed = await ensureLayer(name, 'preinstalled-layer.sh', lower, [units.join(' '), ...packages]);
  return `${installed}:${repository}`;
}

function ensureLayer(name: string, file: string, lower: string, words: readonly string[]): Promise<string> {
  const script = join(scripts, file);
  const hash = createHash('sha256').update(lower).update(words.join()).update(readFileSync(script));
  return cached(`${name}-${hash.digest('hex').slice(0, 12)}`, async (layer) => {
    await run(['unshare', '--mount', 'sh', script, lower, layer, ...words], { timeoutMs: 600_000 });
  });
}
