import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';

const packages = [
  ...['postgresql', 'etcd-server', 'python3-etcd', 'stunnel4', 'patroni', 'pgbackrest'],
  ...['redis-server', 'python3-redis', 'haproxy', 'socat', 'python3-venv', 'nodejs'],
];
/** Shoal installs these. */
const offered = ['default-jre-headless', 'postgresql-15-ip4r'];

/** Layers with the packages that the guides for frameworks need. */
export async function ensureFrameworksLayers(): Promise<string> {
  const repository = await ensureRepositoryLayer('frameworks', [...packages, ...offered]);
  const units = ['etcd', 'patroni', 'haproxy', 'redis-server'];
  return ensurePreinstalledLayers('frameworks-installed', repository, { packages, units });
}
