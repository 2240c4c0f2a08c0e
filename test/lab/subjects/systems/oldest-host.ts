import { ensureBase } from '../../machine/base.js';
import { ensureLayer } from '../../machine/repository-layer.js';
import { casePackages } from './blueprint-cases.js';

/** Source packages that come from Debian 11. Its versions are those of Ubuntu 22.04, or older. */
const olderSources = [
  'nginx haproxy keepalived nftables dnspython',
  'redis python-redis stunnel4 syncthing libpod',
  'etcd patroni java-common',
].join(' ');

/** Debian 12 with older programs in its repository. Debian 11 itself has too old a Python for most blueprints. */
export async function ensureOldestLayers(): Promise<string> {
  const base = await ensureBase(undefined, 'bookworm');
  const packages = [
    ...casePackages.filter((name) => name !== 'crowdsec'),
    'nginx',
    'haproxy',
    'nftables',
    'openjdk-17-jre-headless',
  ];
  const older = `${await ensureLayer('oldest', 'older-layer.sh', base, ['bullseye', olderSources, ...packages])}:${base}`;
  // Only for plans to refuse: it can't be installed together with Debian 12's Python.
  return `${await ensureLayer('oldest-crowdsec', 'repository-layer.sh', older, ['crowdsec/bullseye', 'libsqlite3-0/bullseye'])}:${older}`;
}
