import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';

const packages = [
  ...['postgresql', 'etcd-server', 'python3-etcd', 'stunnel4', 'patroni', 'pgbackrest'],
  ...[
    'redis-server',
    'python3-redis',
    'haproxy',
    'socat',
    'runc',
    'podman',
    'netavark',
    'iptables',
    'catatonit',
  ],
];

/** Layers with PostgreSQL, Redis, HAProxy and podman. */
export async function ensureStoresLayers(): Promise<string> {
  return ensurePreinstalledLayers('stores-installed', await ensureRepositoryLayer('stores', packages), {
    packages,
    units: ['etcd', 'patroni', 'haproxy', 'redis-server'],
  });
}
