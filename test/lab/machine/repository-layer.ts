import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached, defaultSuite, ensureBase, type Suite, withBase } from './base.js';
import { run } from './command.js';

const scripts = join(import.meta.dirname, '../../../lab/machine');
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
export async function ensureRepositoryLayer(
  name: string,
  packages: readonly string[],
  suite?: Suite,
): Promise<string> {
  const base = await ensureBase(undefined, suite);
  const layer = await ensureLayer(name, 'repository-layer.sh', base, packages);
  return suite === undefined ? layer : `${layer}:${base}`;
}

/** The repository has what the blueprints `postgresql` and `keycloak` install. */
export function ensureDatabaseLayer(suite: Suite = defaultSuite()): Promise<string> {
  // A host that was upgraded to Debian 13 still has this one.
  const former = suite === 'trixie' ? ['postgresql-15/bookworm'] : [];
  return ensureRepositoryLayer('database', [...databasePackages, ...former], suite);
}

/** The repository also has what the blueprint `openldap` installs. */
export function ensureIdentityLayer(): Promise<string> {
  return ensureRepositoryLayer('identity', [...databasePackages, 'slapd', 'ldap-utils', 'python3-ldap']);
}

/** The repository has what the blueprint `oauth2-proxy` installs. */
export function ensureLoginLayer(): Promise<string> {
  return ensureRepositoryLayer('login', ['unzip', 'zstd']);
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
  const lower = await withBase(repository);
  const installed = await ensureLayer(name, 'preinstalled-layer.sh', lower, [units.join(' '), ...packages]);
  return `${installed}:${repository}`;
}

/** The layer that the script `file` of this folder builds above `lower`, with `words` as its arguments. */
export function ensureLayer(
  name: string,
  file: string,
  lower: string,
  words: readonly string[],
): Promise<string> {
  const script = join(scripts, file);
  const hash = createHash('sha256').update(lower).update(words.join()).update(readFileSync(script));
  return cached(`${name}-${hash.digest('hex').slice(0, 12)}`, async (layer) => {
    await run(['unshare', '--mount', 'sh', script, lower, layer, ...words], { timeoutMs: 600_000 });
  });
}
