import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';

const packages = [
  ...['postgresql', 'etcd-server', 'python3-etcd', 'stunnel4', 'patroni', 'pgbackrest'],
  ...['slapd', 'ldap-utils', 'python3-ldap', 'redis-server', 'redis-sentinel', 'python3-redis', 'syncthing'],
  ...['runc', 'podman', 'netavark', 'iptables', 'catatonit', 'restic', 'ca-certificates'],
];
const units = ['etcd', 'patroni', 'slapd', 'redis-server', 'redis-sentinel'];

/** Layers in which the packages of all services with data are installed, and restic. */
export async function ensureBackupsLayers(): Promise<string> {
  const repository = await ensureRepositoryLayer('backups', packages);
  return await ensurePreinstalledLayers('backups-installed', repository, { packages, units });
}
