import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';

const packages = [
  'haproxy',
  'socat',
  'nginx',
  'libnginx-mod-stream',
  'keepalived',
  'nftables',
  'crowdsec',
  'python3',
  'python3-dnspython',
  'bind9',
  'bind9-dnsutils',
  'unbound',
];
/** CrowdSec isn't among them, because its installation depends on what a blueprint prepares. */
const preinstalled = packages.filter((name) => name !== 'crowdsec');
const units = ['haproxy', 'nginx', 'keepalived', 'named', 'unbound'];

/** The layers of a host with the packages for balancers and DNS in its repository, and of one that has them installed. */
export async function ensureProtectionLayers(): Promise<{ bare: string; installed: string }> {
  const bare = await ensureRepositoryLayer('protection', packages);
  const installed = await ensurePreinstalledLayers('protection-installed', bare, {
    packages: preinstalled,
    units,
  });
  return { bare, installed };
}
