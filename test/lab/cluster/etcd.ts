import type { Host } from '../machine/host.js';

/** From this machine's packages `etcd-server` and `etcd-client`. */
const files = ['/usr/bin/etcd', '/usr/bin/etcdctl', '/lib/systemd/system/etcd.service'];

const clientUrl = (host: Host): string => `http://${host.address}:2379`;
const peerUrl = (host: Host): string => `http://${host.address}:2380`;

/**
 * Runs one member of Debian's etcd on each host, as the unit `etcd`, with its default timeouts and limits.
 * Returns the `store` line for controller.yaml.
 */
export async function installEtcd(hosts: readonly Host[]): Promise<string> {
  await Promise.all(hosts.map((host) => installMember(host, hosts)));
  return `store: { etcd: { endpoints: ${JSON.stringify(hosts.map(clientUrl))} } }\n`;
}

/** Gives a host what Debian's packages install, without starting etcd. */
export async function copyEtcd(host: Host): Promise<void> {
  for (const file of files) await host.copyIn(file, file);
  await host.exec('adduser --system --group --home /var/lib/etcd etcd');
}

async function installMember(host: Host, members: readonly Host[]): Promise<void> {
  await copyEtcd(host);
  await host.write(
    '/etc/default/etcd',
    `ETCD_LISTEN_CLIENT_URLS=${clientUrl(host)}
ETCD_ADVERTISE_CLIENT_URLS=${clientUrl(host)}
ETCD_LISTEN_PEER_URLS=${peerUrl(host)}
ETCD_INITIAL_ADVERTISE_PEER_URLS=${peerUrl(host)}
ETCD_INITIAL_CLUSTER=${members.map((member) => `${member.name}=${peerUrl(member)}`)}
`,
  );
  await host.exec('systemctl enable --now etcd', { timeoutMs: 120_000 });
}
