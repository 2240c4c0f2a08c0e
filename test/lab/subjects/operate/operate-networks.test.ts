import type { NodeView, StatusView } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';

// A second network card, and NAT.

let cluster: Cluster;
let node1: Host;
let node2: Host;
const waitOptions = { timeoutMs: 180_000, intervalMs: 1000 };

t.before(async () => {
  cluster = await createCluster({ nodes: ['node1', 'node2'] });
  [node1, node2] = cluster.nodes as [Host, Host];
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

const numberOf = (host: Host) => cluster.lab.hosts.indexOf(host) + 2;
const privateOf = (host: Host) => `192.168.50.${numberOf(host)}`;

async function configure(node: Host, controller: string, more = ''): Promise<void> {
  await node.write('/etc/shoal/agent.yaml', `cluster: {controller: "${controller}"}\n${more}\n`, 0o600);
  await node.exec('systemctl restart shoal-agent');
}

/** Waits until all nodes are ok, and every member sees all alive at these addresses. Returns how long it took. */
async function settled(addressOf: (host: Host) => string): Promise<string> {
  const began = performance.now();
  const expected = cluster.lab.hosts.map((host) => `${host.name} alive ${addressOf(host)}`).join();
  const isSettled = async (): Promise<boolean> => {
    for (const by of [undefined, node1, node2]) {
      const seen = (await cluster.view(by)).map(({ name, state, address }) => `${name} ${state} ${address}`);
      if (seen.sort().join() !== expected) throw new Error(`${by?.name ?? 'controller'} sees ${seen}`);
    }
    return (await cluster.ask<NodeView[]>('node', 'ls')).every(({ status }) => status === 'ok');
  };
  await cluster.lab.waitFor(isSettled, { what: expected, ...waitOptions });
  return `${((performance.now() - began) / 1000).toFixed(1)} s`;
}

/** Puts a host behind a router, which takes its address. Returns a function that forwards a port to the host. */
async function behindNat(host: Host): Promise<(outer: number, inner: number) => Promise<unknown>> {
  const { fabric } = cluster.lab;
  const [card, network] = [`nat${numberOf(host)}`, `172.20.${numberOf(host)}`];
  await fabric.exec(`set -e
    ip link add ${card} up type veth peer name inner netns ${host.namespace}
    ip address add ${network}.1/24 dev ${card}
    ip address add ${host.address}/24 dev bridge0
    echo 1 > /proc/sys/net/ipv4/ip_forward
    nft 'add table ip ${card}
      add chain ip ${card} inward { type nat hook prerouting priority -100; }
      add chain ip ${card} outward { type nat hook postrouting priority 100; }
      add rule ip ${card} outward ip saddr ${network}.2 snat to ${host.address}'`);
  await host.exec(`set -e
    ip address flush dev host0 && ip link set host0 down
    ip address add ${network}.2/24 dev inner && ip link set inner up
    ip route add ${fabric.address.replace(/\d+$/, '0')}/24 via ${network}.1`);
  for (const other of cluster.lab.hosts) await other.exec('ip neighbour flush all');
  return (outer, inner) => {
    const match = `ip daddr ${host.address} meta l4proto { tcp, udp } th dport ${outer}`;
    return fabric.exec(['nft', `add rule ip ${card} inward ${match} dnat to ${network}.2:${inner}`]);
  };
}

t.test('with a second network card, the cluster uses the network of cluster.controller', async (t) => {
  const { lab, controller } = cluster;
  await lab.fabric.exec('ip link add bridge1 up type bridge');
  for (const host of lab.hosts) {
    const port = `second${numberOf(host)}`;
    await lab.fabric.exec(
      `ip link add ${port} up master bridge1 type veth peer name host1 netns ${host.namespace}`,
    );
    await host.exec(`ip address add ${privateOf(host)}/24 dev host1 && ip link set host1 up`);
  }
  for (const node of cluster.nodes) await configure(node, privateOf(controller));
  const isKnown = async () =>
    (await cluster.shoal(['controller', 'show'])).stdout.includes(privateOf(controller));
  await lab.waitFor(isKnown, { what: 'the controller to list both cards', ...waitOptions });
  for (const host of lab.hosts) await lab.isolate(host);
  t.pass(`all use the second card after ${await settled((host) => `${privateOf(host)}:9896`)}`);

  await lab.heal();
  for (const host of lab.hosts) await host.exec('ip link delete host1');
  t.pass(`without that card, all use the first after ${await settled((host) => `${host.address}:9896`)}`);
});

t.test('a node behind NAT is reported with the remedy, which works', async (t) => {
  const forward = await behindNat(node2);
  await configure(node2, 'controller');
  const advice = /node2 is connected, but .* at 172\.20\..*gossip\.advertise/;
  const isReported = async () => advice.test((await cluster.ask<StatusView>('status')).warnings.join('\n'));
  await cluster.lab.waitFor(isReported, { what: 'the notice', ...waitOptions });
  await forward(19896, 9896);
  await configure(node2, 'controller', `gossip: {advertise: "${node2.address}:19896"}`);
  t.pass(`ok after ${await settled((host) => `${host.address}:${host === node2 ? 19896 : 9896}`)}`);
});

t.test('agents follow a controller to its forwarded ports', async (t) => {
  const { controller } = cluster;
  await controller.exec('systemctl stop shoal-controller');
  const forward = await behindNat(controller);
  await forward(19896, 9896);
  await forward(19898, 9898);
  const settings = `grpc: {advertise: ["${controller.address}:19898"]}\ngossip: {advertise: "${controller.address}:19896"}\n`;
  await controller.write('/etc/shoal/controller.yaml', settings);
  await controller.exec('systemctl start shoal-controller');
  t.pass(`ok after ${await settled((host) => `${host.address}:${host === node1 ? 9896 : 19896}`)}`);
  await node1.write(
    '/root/credentials',
    await controller.read('/var/lib/shoal/controller/admin-credentials.json'),
  );
  t.match((await node1.exec('shoal --credentials /root/credentials controller show')).stdout, 'active');
});
