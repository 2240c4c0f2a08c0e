import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { releasedPackages } from '../../cluster/released-packages.js';
import { packagesDirectory } from '../../cluster/shoal.js';
import type { Host } from '../../machine/host.js';

/** Where hosts find the packages of this version. */
export const newPackages = '/opt/new';

/** A cluster of the last release with `node1` and `node2`. */
export async function releasedCluster(): Promise<Cluster> {
  const binds = { [newPackages]: packagesDirectory() };
  process.env['SHOAL_LAB_PACKAGES'] = await releasedPackages();
  return createCluster({ nodes: ['node1', 'node2'], binds });
}

/** Kills the agent with SIGKILL, and starts the other program. A mount takes less time than dpkg. */
export async function swapAgent(node: Host, to: 'released' | 'new'): Promise<void> {
  await node.exec(
    `set -e
    test -e /opt/unpacked || for file in ${newPackages}/shoal_*.deb ${newPackages}/shoal-agent_*.deb; do
      dpkg-deb --extract $file /opt/unpacked
    done
    ${to === 'new' ? 'mount --bind /opt/unpacked/usr/lib/shoal' : 'umount --lazy'} /usr/lib/shoal
    systemctl kill --signal KILL --kill-who main shoal-agent
    systemctl restart shoal-agent`,
    { timeoutMs: 240_000 },
  );
}
