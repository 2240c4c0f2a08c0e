import { withBase } from '../../machine/base.js';
import {
  ensureLayer,
  ensurePreinstalledLayers,
  ensureRepositoryLayer,
} from '../../machine/repository-layer.js';

const packages = [
  ...['postgresql', 'etcd-server', 'python3-etcd', 'stunnel4', 'patroni', 'pgbackrest'],
  ...['redis-server', 'python3-redis', 'haproxy', 'socat', 'python3-venv', 'nodejs'],
];
/** Shoal installs these. */
const offered = ['default-jre-headless', 'postgresql-15-ip4r', 'restic'];

/** Layers with the packages that the guides for frameworks need. */
export async function ensureFrameworksLayers(): Promise<string> {
  const repository = await ensureRepositoryLayer('frameworks', [...packages, ...offered]);
  const units = ['etcd', 'patroni', 'haproxy', 'redis-server'];
  return ensurePreinstalledLayers('frameworks-installed', repository, { packages, units });
}

/** The same layers, on which Shoal can also install Git. */
export async function ensureGiteaLayers(): Promise<string> {
  const lower = await ensureFrameworksLayers();
  return `${await ensureLayer('gitea', 'repository-layer.sh', await withBase(lower), ['git'])}:${lower}`;
}

const platform = [
  ...['postgresql', 'etcd-server', 'python3-etcd', 'stunnel4', 'patroni', 'pgbackrest'],
  ...['haproxy', 'socat', 'syncthing', 'restic'],
];
const applications = [
  ...['redmine-pgsql', 'dbconfig-no-thanks', 'redmine', 'puma'],
  ...['mediawiki', 'php-fpm', 'php-pgsql', 'nginx', 'dokuwiki'],
];

/** Layers whose repository has Redmine, MediaWiki and DokuWiki, and the folder of that repository on this machine. */
export async function ensureApplicationsLayers(): Promise<{
  readonly layers: string;
  readonly debs: string;
}> {
  const repository = await ensureRepositoryLayer('applications', [...platform, ...applications]);
  const preinstalled = { packages: platform, units: ['etcd', 'patroni', 'haproxy'] };
  const layers = await ensurePreinstalledLayers('applications-installed', repository, preinstalled);
  return { layers, debs: `${repository}/opt/debs` };
}
