import { diskSpace, isReadOnly, type NodeReport } from '@shoal/common';
import { dataFile } from '../host/data-files.js';
import { networkMounts } from '../host/network-mounts.js';
import type { ClusterOptions } from './options.js';

/** Measures clock, disk and UDP for a report to the controller. */
export function hostState({
  config: { dataDir, supervisor },
  membership,
  identity,
  hostNames,
  network,
  firewall,
  damage,
  telemetry,
}: ClusterOptions): NonNullable<NodeReport['host']> {
  return {
    clockMs: Date.now(),
    dataDir,
    ...diskSpace(dataDir),
    ...(supervisor === 'systemd' && isReadOnly('/etc') && { readOnly: '/etc' }),
    ...(isReadOnly(dataFile(dataDir, 'identity')) && { readOnly: dataDir }),
    hungMounts: networkMounts.hung,
    tcpOnly: [...(membership.stats()?.tcpOnly ?? [])],
    naming: { chosenAddress: identity.current?.chosenAddress ?? '', ...hostNames.report() },
    nodeList: membership.pool.nodeList.digest,
    gossipAddress: membership.address,
    damagedFiles: damage.sentences,
    network: network.report(),
    ...(firewall && { firewallJson: JSON.stringify(firewall.state()) }),
    logs: telemetry.backlog.status,
  };
}
