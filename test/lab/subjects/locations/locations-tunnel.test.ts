import type { NetworkView, RolloutView, StatusView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';
import { askNode } from '../console/recipe-steps.js';
import {
  capture,
  ensureSiteLayers,
  failuresText,
  lostOrders,
  type Order,
  reachablePorts,
  secrets,
  served,
  shopFile,
  startVisitors,
} from './shop-scene.js';

// A cluster with a database gets encryption unasked, and turns it off and on while it runs. Two of its three nodes are behind NAT.

t.setTimeout(2_400_000);
const layer = await ensureSiteLayers();
const names = ['east-1', 'east-2', 'west-1'];
const cluster = await createCluster({
  nodes: names,
  spares: ['stranger'],
  layers: Object.fromEntries(names.map((name) => [name, layer])),
  isPublic: true,
  sites: { east: { hosts: ['east-1', 'east-2'], nat: '172.31.0' }, west: { hosts: ['west-1'] } },
});
const { lab, controller, nodes } = cluster;
const [east1, east2, west] = nodes as [Host, Host, Host];
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});

await controller.copyIn(shopFile, '/root/shop/shop.py');
const upload = /\S+@sha256:\w+/.exec(
  (await cluster.shoal(['upload', 'add', 'shop', '/root/shop'])).stdout,
)?.[0];
const spec = (network: string): string => `cluster: shoal
network: ${network}
rollout: { strategy: all-at-once, watch: 0s, gate: { observe: 0s } }
create:
  secrets: [db-password]
  certificates: { db: { hosts: [postgresql.internal] }, shop: { hosts: [shop.example] } }
services:
  db:
    blueprint: postgresql
    nodes: [${names}]
    params: { certificate: { certificate: db }, databases: { shop: { password: { secret: db-password } } } }
  shop:
    blueprint: app
    nodes: all
    params:
      upload: ${upload}
      command: [python3, shop.py]
      port: 8081
      environment:
        DATABASE_URL: { url: ["postgres://shop:", { secret: db-password }, "@", { address: db, via: proxy }, /shop] }
  lb:
    blueprint: haproxy
    nodes: all
    params: { service: shop, tlsCertificate: { certificate: shop } }
`;
const apply = async (network: string): Promise<string> => {
  const { stdout, stderr } = await cluster.apply(spec(network), 'network', { timeoutMs: 600_000 });
  return stdout + stderr;
};
/** For a change of the encryption that the test interferes with. */
const begin = async (network: string): Promise<string> => {
  await controller.write('/root/network.yaml', spec(network));
  const { stdout, stderr } = await cluster.shoal(['apply', '--detach', '/root/network.yaml']);
  const hasEnded = async () => (await cluster.ask<RolloutView>('rollout', 'show')).status === 'succeeded';
  await lab.waitFor(hasEnded, { what: 'the rollout', ...patient });
  return stdout + stderr;
};
const view = (): Promise<NetworkView> => cluster.ask<NetworkView>('network');
const settle = async (): Promise<string> =>
  (await cluster.shoal(['network', '--wait'], { timeoutMs: 180_000 })).stdout;
const patient = { timeoutMs: 120_000, intervalMs: 1000 };
const obstacle = (pattern: RegExp): Promise<NetworkView> =>
  lab.waitFor(
    async () => {
      const found = await view();
      if (!pattern.test(found.obstacles.join('\n'))) throw new Error(JSON.stringify(found));
      return found;
    },
    { what: `${pattern}`, ...patient },
  );
const notices = async (): Promise<string> =>
  (await cluster.ask<StatusView>('status')).notices.map(({ code, text }) => `${code}: ${text}`).join('\n');
const curl = (from: Host, to: Host, path = '/', ...more: string[]) =>
  from.exec(
    ['curl', '-sSf', '-m', '20', '--connect-timeout', '3', ...more, `http://${to.address}:8081${path}`],
    { check: false },
  );
async function throughput(): Promise<string> {
  const { stdout } = await curl(west, east1, '/large', '-o', '/dev/null', '-w', '%{speed_download}');
  return `${Math.round((8 * Number(stdout)) / 1e6)} Mbit/s`;
}
const blockTunnel = (host: Host) =>
  host.exec([
    'nft',
    'table inet own { chain in { type filter hook input priority 0; udp dport 9894 drop; }; }',
  ]);
const step = { bail: true, timeout: 900_000 };

t.test('a spec without a setting is encrypted from the start', step, async (t) => {
  await apply('{}');
  t.match(await view(), { isEncrypted: true, encryption: 'wireguard' });
});

t.test('the plan and the doctor name plain traffic, and ports stay closed', step, async (t) => {
  await controller.write('/root/open.yaml', spec('{ encryption: none }'));
  const { stdout, stderr } = await cluster.shoal(['plan', '/root/open.yaml']);
  t.match(stdout + stderr, 'Traffic from lb to shop crosses between sites or public addresses as plain text');
  await apply('{ encryption: none }');
  await askNode(cluster, west, 'https://shop.example/create');
  const doctor = (await cluster.shoal(['doctor'], { check: false })).stdout;
  t.match(doctor, 'as plain text');
  for (const node of nodes)
    t.same(await reachablePorts(lab.host('stranger'), node), [80, 443, 9896], node.name);
});

const orders: Order[] = [];
let stopVisitors = async (): Promise<void> => {};
t.teardown(() => stopVisitors());
const eavesdrop = (hosts = nodes) => capture(cluster, secrets, () => served(lab, orders, hosts, 10));
let plainSpeed = '';

t.test('without encryption, passwords cross the network, and neighbors need no router', step, async (t) => {
  stopVisitors = await startVisitors(cluster, nodes, orders);
  t.ok((await eavesdrop()).revealing > 0);
  const rule = 'table ip closed { chain c { type filter hook forward priority 0; tcp dport 8081 drop; }; }';
  const router = ['ip', 'netns', 'exec', `${east1.namespace}.router`, 'nft'];
  await lab.fabric.exec([...router, rule]);
  t.equal((await curl(east1, east1)).stdout, '"east-1"');
  t.equal((await curl(east1, east2)).stdout, '"east-2"');
  await lab.fabric.exec([...router, 'delete table ip closed']);
  plainSpeed = await throughput();
});

t.test(
  'an offline node, a blocked port and a small MTU each stop it before traffic moves',
  step,
  async (t) => {
    const first = orders.length;
    await east2.exec('systemctl stop shoal-agent');
    t.match(await begin('{}'), "Encryption can't start yet. east-2 is offline");
    t.match(await obstacle(/east-2 is offline/), { phase: 'off', isEncrypted: false });
    await blockTunnel(west);
    await east2.exec('systemctl start shoal-agent');
    t.match(await obstacle(/no tunnel between east-1 and west-1; east-2 and west-1. Allow UDP port 9894/), {
      phase: 'trial',
    });
    await lab.fabric.exec(['nft', 'add rule bridge lab forward udp dport 9894 meta length > 1300 drop']);
    await west.exec('nft delete table inet own');
    t.match(await obstacle(/east-1 and west-1.* loses packets of 1380 bytes/), { phase: 'trial' });
    await lab.waitFor(
      async () => /encryption-pending: .*isn't encrypted yet.*network.mtu/.test(await notices()),
      { what: 'the notice', ...patient },
    );
    t.equal(failuresText(orders.slice(first)).split(' ')[0], '0', 'no request failed');
  },
);

t.test('it turns on under load, through a restart of the controller', step, async (t) => {
  const [first, began] = [orders.length, Date.now()];
  await begin('{ mtu: 1200 }');
  await controller.exec('systemctl restart shoal-controller');
  const text = await settle();
  t.comment(`${text}encrypted after ${((Date.now() - began) / 1000).toFixed(0)} s`);
  t.match(text, /is encrypted.*east-1 +east +203\S+ +172\S+ +wireguard-go +2 of 2/s);
  await served(lab, orders, nodes, 20);
  t.comment(`turning it on: ${failuresText(orders.slice(first))}`);
  t.same(await eavesdrop(), { revealing: 0, ports: [9894, 9896] });
  t.match((await east1.exec('wg show shoal0 endpoints')).stdout, `${east2.privateAddress}:9894`);
  t.comment(
    `one download between sites: ${plainSpeed} in plain text, ${await throughput()} with wireguard-go`,
  );
  t.same(await lostOrders(cluster, west, orders), []);
  t.notMatch(await notices(), /plain-traffic|encryption-pending|tunnel-failing/);
  await apply('{ encryption: wireguard, mtu: 1200 }');
  t.match(await apply('{}'), 'The tunnel between nodes stays on');
  t.match(await view(), { isEncrypted: true, encryption: 'wireguard' });
});

t.test('without its tunnel, routes or filter, a node sends and accepts no plain text', step, async (t) => {
  await west.exec('systemctl stop shoal-agent');
  const tries = async () =>
    (await Promise.all([curl(west, east1, '/hunter2'), curl(east1, west, '/hunter2')])).map(
      ({ code }) => code === 0,
    );
  const seen = await capture(cluster, [...secrets, 'hunter2'], async () => {
    await west.exec('systemctl stop shoal-wireguard');
    t.same(await tries(), [false, false], 'without the tunnel');
    await west.exec('ip rule flush table 9894; ip route flush table 9894');
    t.same(await tries(), [false, false], 'without routes');
    await west.exec('nft delete table inet shoal_network');
    t.same(await tries(), [false, false], 'the others refuse it');
  });
  t.equal(seen.revealing, 0);
  await west.exec('systemctl start shoal-agent');
  await served(lab, orders, nodes);
  await west.exec('systemctl restart nftables && nft list table inet shoal_network');

  await blockTunnel(west);
  await lab.waitFor(async () => /tunnel-failing: .*west-1.*UDP port 9894/.test(await notices()), {
    what: 'the alert',
    ...patient,
  });
  await west.exec('nft delete table inet own');
  await served(lab, orders, nodes);
});

t.test('it returns after a reboot without controller and agent', step, async (t) => {
  await controller.exec('systemctl stop shoal-controller');
  await east1.exec('systemctl disable shoal-agent');
  await east1.powerCut();
  const seen = await capture(cluster, secrets, async () => {
    await east1.boot();
    await lab.waitFor(async () => (await curl(west, east1)).code === 0, {
      what: 'the application',
      ...patient,
    });
    await served(lab, orders, nodes);
  });
  t.same(seen, { revealing: 0, ports: [9894, 9896] });
  await east1.exec('systemctl enable --now shoal-agent');
  await controller.exec('systemctl start shoal-controller');
  await lab.waitFor(async () => (await view()).nodes.every(({ reached }) => reached === 2), {
    what: 'all tunnels',
    ...patient,
  });
});

t.test('it turns off under load', step, async (t) => {
  await served(lab, orders, nodes, 20);
  const first = orders.length;
  t.match(await apply('{ encryption: external }'), 'This turns off the tunnel');
  t.match(await settle(), 'your own network encrypts');
  t.ok((await eavesdrop()).revealing > 0);
  t.comment(`turning it off: ${failuresText(orders.slice(first))}`);
  t.notMatch(await notices(), 'plain-traffic');
  t.equal(
    (await west.exec('ls -d /etc/shoal-network /sys/class/net/shoal0; ip rule | grep ^989', { check: false }))
      .stdout,
    '',
  );
  t.same(await lostOrders(cluster, west, orders), []);
});

t.test('a removed node is shut out', step, async (t) => {
  await lab.fabric.exec(['nft', 'flush chain bridge lab forward']);
  t.match(await apply('{ encryption: wireguard }'), 'Traffic between nodes is encrypted.');
  t.match(await view(), { isEncrypted: true }, 'when apply ends');
  t.comment(`one download between sites with the default MTU: ${await throughput()}`);
  await stopVisitors();
  // It stays as it is, like a stolen host.
  await east2.exec('systemctl stop shoal-agent');
  t.equal((await curl(east2, west)).code, 0);
  await cluster.shoal(['node', 'rm', 'east-2']);
  for (const node of [east1, west])
    await lab.waitFor(async () => (await curl(east2, node)).code !== 0, {
      what: `${node.name} to refuse it`,
      ...patient,
    });
  t.notMatch((await west.exec('wg show shoal0 allowed-ips; ip route show table 9894')).stdout, east2.address);
  await east2.exec('shoal agent reset');
  t.equal((await east2.exec('test -e /etc/shoal-network', { check: false })).code, 1);
  t.same(await reachablePorts(east2, west), [80, 443, 9896], 'it is a stranger now');
});
