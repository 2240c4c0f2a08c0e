import type { NetworkView, StatusView } from '@shoal/common';
import t from 'tap';
import { parseDocument } from 'yaml';
import { describeLogins, type LoginReport } from '../../../../load/logins/report.js';
import type { Load } from '../../../../load/start-load.js';
import { createCluster } from '../../../cluster/cluster.js';
import type { NodeStatus } from '../../../cluster/database.js';
import { javaOptions, password, serveKeycloak, startLogins, user } from '../../../cluster/identity.js';
import { keycloakFiles } from '../../../cluster/keycloak.js';
import { procedure } from '../../../cluster/procedure.js';
import type { Host } from '../../../machine/host.js';
import { askNode } from '../../console/recipe-steps.js';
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
} from '../shop-scene.js';

// docs/guides/two-providers.md, with one site behind NAT and 30 ms between any two. Then each site is lost, and cut off.

const page = 'guides/two-providers.md';
const sites = {
  east: { hosts: ['east-1', 'east-2'], nat: '172.31.0', delayMs: 7.5 },
  west: { hosts: ['west-1', 'west-2', 'controller'], delayMs: 7.5 },
  south: { hosts: ['south-1'], delayMs: 7.5 },
};
const names = ['east-1', 'east-2', 'west-1', 'west-2', 'south-1'];
const layer = await ensureSiteLayers();
const cluster = await createCluster({
  nodes: names,
  spares: ['stranger'],
  layers: Object.fromEntries(names.map((name) => [name, layer])),
  binds: { '/mnt/mirror': (await keycloakFiles()).mirror },
  isPublic: true,
  license: { tier: 'e-commerce' },
  sites,
});
const { lab, controller, nodes } = cluster;
const balancers = nodes.slice(0, 4);
const [first] = balancers as [Host];
t.teardown(async () => {
  const script = 'journalctl -u "keycloak*" -u "postgresql*" -n 50 --no-pager | cut -c 1-300';
  for (const node of t.passing() ? [] : nodes.filter(({ running }) => running))
    console.error(`--- ${node.name}\n${(await node.exec(script, { check: false })).stdout}`);
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});

const step = { bail: true, timeout: 1_200_000 };
const shell = async (script: string): Promise<string> =>
  (await controller.exec(`exec 2>&1; cd /root; ${script}`, { timeoutMs: step.timeout })).stdout;
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
const siteOf = (name = ''): string => name.split('-')[0] ?? '';

t.test('the guide gives an encrypted application, database and Keycloak', step, async (t) => {
  await controller.copyIn(shopFile, '/root/shop/shop.py');
  const output = await shell(procedure('Add the application and its database', {}, page)('shoal init'));
  t.match(output, 'Traffic between nodes is encrypted.');
  t.comment(output.slice(output.lastIndexOf('Traffic between')));
  await askNode(cluster, first, 'https://shop.example/create');

  const mirror = `download=yes downloadFrom=${await serveKeycloak(cluster)} version=26.7.3 javaOptions='${javaOptions.join(' ')}'`;
  const script = procedure('Add Keycloak', { '-o id.yaml': `${mirror} -o id.yaml` }, page)('shoal init');
  const [init, apply] = script.split(/(?=shoal apply)/) as [string, string];
  await shell(init);
  // A realm needs a client and a user. Argon2 would take most of two cores.
  const spec = parseDocument(await controller.read('/root/id.yaml'));
  spec.setIn(['services', 'id', 'params', 'realms', 'main', 'definition'], {
    users: [user],
    clients: [{ clientId: 'app', publicClient: true, redirectUris: ['https://app.example.com/callback'] }],
    passwordPolicy: 'hashAlgorithm(pbkdf2-sha256) and hashIterations(1000)',
  });
  await controller.write('/root/id.yaml', `${spec}`);
  t.match(await shell(apply), 'succeeded');
  t.match(await cluster.ask<NetworkView>('network'), { isEncrypted: true, exposure: { length: 0 } });
});

const orders: Order[] = [];
let [ca, stopVisitors] = ['', async (): Promise<void> => {}];
t.teardown(() => stopVisitors());
const logins = (hosts: readonly Host[], perSecond: number): Load<LoginReport> =>
  startLogins(lab, {
    ...{ host: 'id.example', addresses: hosts.map(({ address }) => address), ca, perSecond },
    ...{ realm: 'main', username: 'demo', password },
  });
async function logsIn(hosts: readonly Host[]): Promise<void> {
  for (const host of hosts) {
    const once = async (): Promise<boolean> => {
      const report = await logins([host], 0).stop();
      if (report.failed > 0) throw new Error(describeLogins(report));
      return true;
    };
    await lab.waitFor(once, { what: `a login at ${host.name}`, timeoutMs: 300_000, intervalMs: 2000 });
  }
}
const eavesdrop = () =>
  capture(cluster, [...secrets, 'KEYCLOAK_', 'geheim'], () =>
    Promise.all([served(lab, orders, balancers, 25), logsIn(balancers)]),
  );

/** Waits until nothing is wrong. Returns the primary's name. */
function healed(): Promise<string> {
  const check = async (): Promise<string | undefined> => {
    const { stdout } = await first.exec(['postgresql-shop-db', 'status', '--json'], { timeoutMs: 60_000 });
    const [primary, synchronous] = ['primary', 'synchronous'].map(
      (wanted) => (JSON.parse(stdout) as NodeStatus[]).find(({ role }) => role === wanted)?.node,
    );
    if (!synchronous || siteOf(primary) === siteOf(synchronous)) throw new Error(stdout);
    const status = await cluster.ask<StatusView>('status');
    if (status.nodes['ok'] !== names.length) throw new Error(status.warnings.join('\n'));
    return primary;
  };
  return lab.waitFor(check, { what: 'a healthy cluster', timeoutMs: 420_000, intervalMs: 3000 });
}

/** The longest time in which this load balancer confirmed no order. */
function longestGap(during: readonly Order[], { address }: Host, since: number): number {
  const times = [since, ...during.flatMap((one) => (one.node && one.address === address ? one.ended : []))];
  return Math.max(...times.slice(1).map((time, index) => time - (times[index] ?? time)));
}

t.test(
  'no secret crosses the network, strangers reach only the stated ports, and requests stay local',
  step,
  async (t) => {
    await healed();
    ca = (await cluster.shoal(['certificate', 'ca'])).stdout;
    stopVisitors = await startVisitors(cluster, balancers, orders);
    t.same(await eavesdrop(), { revealing: 0, ports: [9894, 9896] });
    for (const node of nodes)
      t.same(
        await reachablePorts(lab.host('stranger'), node),
        balancers.includes(node) ? [80, 443, 9896] : [9896],
        node.name,
      );
    const confirmed = orders.filter(({ node }) => node);
    const local = confirmed.filter(
      ({ address, node }) => siteOf(nodes.find((one) => one.address === address)?.name) === siteOf(node),
    );
    t.comment(
      `${local.length} of ${confirmed.length} requests stayed in their site; ${failuresText(orders)}`,
    );
    t.ok(local.length >= 0.95 * confirmed.length);
  },
);

for (const fault of ['lost', 'cut off'] as const) {
  const left = new Set(Object.keys(sites));
  for (let turn = 1; turn <= 3; turn += 1) {
    t.test(`site ${turn} of 3 is ${fault}: the majority goes on, and all heals`, step, async (t) => {
      // The primary's site is the hardest case.
      const primary = await healed();
      const site = (left.has(siteOf(primary)) ? siteOf(primary) : [...left][0]) as keyof typeof sites;
      left.delete(site);
      const gone = sites[site].hosts.map((name) => lab.host(name));
      const others = [controller, ...nodes].filter((host) => !gone.includes(host));
      const majority = balancers.filter((host) => others.includes(host));
      await logsIn(balancers);
      const load = logins(majority, 0.5);
      const [from, began] = [orders.length, Date.now()];
      if (fault === 'lost') await Promise.all(gone.map((host) => host.powerCut()));
      else await Promise.all(gone.flatMap((one) => others.map((other) => lab.cut(one, other))));
      const since = Date.now();
      // Longer than any failover takes to begin.
      await served(lab, orders, majority, 60);
      await logsIn(majority);
      const [report, during] = [await load.stop(), orders.slice(from)];
      const gap = Math.max(...majority.map((host) => longestGap(during, host, began)));
      t.comment(
        `${site} ${fault}, primary on ${primary}: at most ${seconds(gap)} without a write; ${describeLogins(report)}`,
      );
      const isMinority = ({ address }: Order): boolean => gone.some((host) => host.address === address);
      t.same(
        during.filter((one) => one.node && one.began > since && isMinority(one)),
        [],
        'the minority confirms nothing',
      );

      const returned = Date.now();
      if (fault === 'lost') await Promise.all(gone.map((host) => host.boot()));
      else await lab.heal();
      await healed();
      await served(lab, orders, balancers);
      t.comment(`healed after ${seconds(Date.now() - returned)}`);
      t.same(await lostOrders(cluster, first, orders), []);
    });
  }
}

t.test('with encryption off, the capture finds passwords and cookies', step, async (t) => {
  await shell("echo 'network: { encryption: none }' >> id.yaml; shoal apply id.yaml && shoal network --wait");
  t.ok((await eavesdrop()).revealing > 0);
  t.match(await cluster.ask<NetworkView>('network'), { exposure: [{ code: 'plain-traffic' }] });
  t.comment(`in all, ${orders.filter(({ node }) => node).length} confirmed writes`);
  t.same(await lostOrders(cluster, first, orders), []);
});
