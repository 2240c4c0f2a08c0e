import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';

/** With runc in place of crun, which refuses the hybrid cgroups of some machines. */
const packages = [
  'runc',
  'podman',
  'netavark',
  'iptables',
  'nftables',
  'catatonit',
  'haproxy',
  'socat',
  'busybox-static',
  'docker-registry',
  'skopeo',
  'restic',
  'python3',
];
const units = ['haproxy', 'docker-registry'];

/**
 * The layers of a host with podman, HAProxy and a registry in its repository, and of one that has them installed. Its
 * lab needs the option `containers`.
 */
export async function ensureContainersLayers(): Promise<{ bare: string; installed: string }> {
  const bare = await ensureRepositoryLayer('containers', packages);
  const installed = await ensurePreinstalledLayers('containers-installed', bare, { packages, units });
  return { bare, installed };
}
