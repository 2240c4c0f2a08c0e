import { ensureBase } from '../../machine/base.js';
import { ensureLayer } from '../../machine/repository-layer.js';
import { casePackages, type HostName } from './blueprint-cases.js';
import type { HostKind } from './each-blueprint.js';

// Debian 12 with programs from Debian 11, whose versions are those of Ubuntu 22.04 or older. Debian 11 itself has too
// old a Python for most blueprints.

/** Puts a layer on `lower` whose repository has `packages`, and only Debian 11's versions of these source packages. */
async function withOlder(lower: string, sources: string, packages: readonly string[]): Promise<string> {
  return `${await ensureLayer('oldest', 'older-layer.sh', lower, ['bullseye', sources, ...packages])}:${lower}`;
}

/** Layers with the older programs that blueprints work with, and layers that also have those that they refuse. */
export async function ensureOldestLayers(): Promise<{ supported: string; tooOld: string }> {
  const supported = await withOlder(
    await ensureBase(undefined, 'bookworm'),
    'nginx keepalived nftables dnspython python-redis stunnel4 java-common',
    [...casePackages, 'nginx', 'nftables', 'openjdk-17-jre-headless'],
  );
  const servers = await withOlder(supported, 'haproxy redis etcd patroni libpod', [
    'haproxy',
    'redis-server',
    'etcd-server',
    'patroni',
    'podman',
  ]);
  return { supported, tooOld: await withOlder(servers, 'crowdsec', ['crowdsec', 'libsqlite3-0/bullseye']) };
}

/** These nodes run HAProxy, Redis and PostgreSQL for other blueprints, as if their owner had added a repository. */
const remedied: readonly HostName[] = ['edge', 'cache', 'db'];

/** The kind of host with the oldest programs. */
export const oldestHost: HostKind = {
  layers: async (node) => (await ensureOldestLayers())[remedied.includes(node) ? 'supported' : 'tooOld'],
  refused: {
    haproxy: /"haproxy" must be version 2\.4 or later, but .* 2\.2\./,
    blocklist: /"crowdsec" must be version 1\.4 or later, but .* 1\.0\.9.*crowdsec: false/,
    redis: /"redis-server" must be version 7\.0 or later, but .* 6\.0\.16.*repository/,
    container: /"podman" must be version 4.* or later, but .* 3\.0\./,
    postgresql: /"etcd-server" must be version 3\.4 or later, but .* 3\.3\.25/,
  },
  remedies: { blocklist: { crowdsec: false } },
};
