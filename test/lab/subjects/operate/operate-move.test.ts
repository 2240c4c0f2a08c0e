import type { NodeView, StatusView } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import { installShoal } from '../../cluster/shoal.js';
import { startTraffic, type Traffic } from '../../cluster/traffic.js';
import type { Host } from '../../machine/host.js';

let cluster: Cluster;
let spare: Host;
let node1: Host;
let node2: Host;
let node3: Host;
let traffic: Traffic | undefined;
let configured: string[];
const waitOptions = { timeoutMs: 180_000, intervalMs: 1000 };

const specOf = (body: string) =>
  `cluster: shoal\nservices:\n  web: {blueprint: nginx, nodes: [node1], params: {port: 8080, body: ${body}}}\n`;
const since = (began: number) => `${((performance.now() - began) / 1000).toFixed(1)} s`;
const configurations = () => Promise.all(cluster.nodes.map((node) => node.read('/etc/shoal/agent.yaml')));
const run = (host: Host, script: string) => host.exec(`cd /root\n${script}`, { timeoutMs: 300_000 });

async function ask<T>(controller: Host, command: string): Promise<T> {
  return JSON.parse((await controller.exec(`shoal ${command} --json`)).stdout) as T;
}

async function notice(controller: Host, code: string): Promise<void> {
  const isShown = async () =>
    (await ask<StatusView>(controller, 'status')).notices.some((one) => one.code === code);
  await cluster.lab.waitFor(isShown, { what: `${code} on ${controller.name}`, ...waitOptions });
}

async function connected(controller: Host, count: number): Promise<void> {
  const areBack = async () =>
    (await ask<NodeView[]>(controller, 'node ls')).filter((node) => node.connected).length === count;
  await cluster.lab.waitFor(areBack, { what: `${count} nodes on ${controller.name}`, ...waitOptions });
}

async function gossipHasControllerAt(address: string): Promise<void> {
  const isWhole = async () => {
    const members = await cluster.view(node1);
    return (
      members.every(({ state }) => state === 'alive') &&
      members.some((one) => one.address === `${address}:9896`)
    );
  };
  await cluster.lab.waitFor(isWhole, { what: `the controller at ${address} in the gossip`, ...waitOptions });
}

t.before(async () => {
  cluster = await createCluster({ spares: ['spare'] });
  [node1, node2, node3] = cluster.nodes as [Host, Host, Host];
  spare = cluster.lab.host('spare');
  await Promise.all([
    installShoal(spare, 'shoal', 'shoal-controller'),
    cluster.apply(specOf('one'), 'start'),
  ]);
  configured = await configurations();
  traffic = startTraffic(cluster.lab, [`http://${node1.address}:8080/`]);

  await run(cluster.controller, procedure('Back up', {}, 'guides/backups.md')('shoal backup key'));
  const { stdout } = await run(cluster.controller, 'tar -c cluster.age shoal-backup.key | base64');
  await spare.exec('base64 -d | tar -C /root -x', { input: stdout });
  await run(cluster.controller, 'shoal gossip-key rotate --yes');
});

t.teardown(async () => {
  await traffic?.stop();
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

t.test("an agent stops cleanly after the controller's host has vanished", async (t) => {
  // As behind a router: packets get lost, and nothing reports that the host is gone.
  await node2.exec(`ip neighbour change ${cluster.controller.address} dev host0 nud permanent`);
  await node3.powerCut();
  await cluster.controller.powerCut();
  for (const state of ['connected', 'connecting']) {
    const began = performance.now();
    await run(node2, 'systemctl stop shoal-agent');
    const { stdout } = await node2.exec('systemctl show shoal-agent -P Result');
    t.equal(stdout.trim(), 'success');
    t.comment(`stopped while ${state} in ${since(began)}`);
    await node2.exec('systemctl start shoal-agent');
    const dials = () => node2.exec('ss -Htn state syn-sent dport 9898 | grep .');
    await cluster.lab.waitFor(dials, { what: 'an attempt to connect', ...waitOptions });
  }
});

t.test('restored on another address, with an outdated gossip key, it gets all agents back', async (t) => {
  await spare.write('/etc/shoal/controller.yaml', 'grpc: {advertise: [controller]}\n');
  await run(
    spare,
    procedure('2. Restore the backup', {}, 'guides/recover-controller.md')('shoal restore cluster.age'),
  );
  await notice(spare, 'controller-not-taken-over');
  let began = performance.now();
  const back = connected(spare, 2).then(() => t.comment(`running agents were back after ${since(began)}`));
  const [{ stdout, stderr }] = await Promise.all([
    run(
      spare,
      procedure('3. Call the nodes to the new address', {}, 'guides/recover-controller.md')('take-over'),
    ),
    back,
  ]);
  t.comment(`${stderr}${stdout}`);
  t.match(stderr, /Not connected yet: .*node3/);

  began = performance.now();
  await node3.boot();
  await connected(spare, 3);
  t.comment(`a host that was off was back ${since(began)} after its power`);
  await run(spare, 'shoal recovery adopt --yes');
  await gossipHasControllerAt(spare.address);
  await spare.write('/root/cluster.yaml', specOf('two'));
  await run(spare, 'shoal apply cluster.yaml --reason moved');
});

t.test('the old host returns and goes on standby', async (t) => {
  const began = performance.now();
  await cluster.controller.boot();
  await notice(cluster.controller, 'controller-standby');
  await notice(spare, 'controller-duplicate');
  t.comment(`both reported it ${since(began)} after its power`);
  t.match(await cluster.apply(specOf('three'), 'mistake', { check: false }), { code: 5, stderr: /standby/ });
  t.match((await cluster.controller.exec('journalctl -u shoal-controller')).stdout, 'on standby');
  const metrics =
    'curl -fsH "Authorization: Bearer $(cat /var/lib/shoal/controller/metrics-token)" localhost:9897/metrics';
  t.match((await cluster.controller.exec(metrics)).stdout, /^shoal_controller_standby 1$/m);
  t.match((await spare.exec(metrics)).stdout, /^shoal_controller_duplicates 1$/m);
  t.comment((await cluster.shoal(['status'])).stdout);
});

t.test('the operator chooses the old controller', async (t) => {
  const { controller } = cluster;
  await run(controller, procedure('Two controllers', {}, 'guides/move-controller.md')('take-over'));
  await connected(controller, 3);
  await notice(spare, 'controller-standby');
  await run(spare, procedure('Two controllers', {}, 'guides/move-controller.md')('disable'));
  await run(controller, 'shoal recovery adopt --yes');
  await gossipHasControllerAt(controller.address);
  t.match((await cluster.lab.fetch(`http://${node1.address}:8080/`)).body, 'two', 'the newer change stays');
});

t.test('agents follow a running controller to another IP address', async (t) => {
  const { controller } = cluster;
  const address = controller.address.replace(/\d+$/, '77');
  const began = performance.now();
  await controller.exec(`ip address flush dev host0 && ip address add ${address}/24 dev host0`);
  for (const node of cluster.nodes) {
    const follows = async () => {
      const status = await ask<{ cluster: { controller: string; link: string } }>(node, 'status --local');
      return status.cluster.link === 'connected' && status.cluster.controller === `${address}:9898`;
    };
    await cluster.lab.waitFor(follows, { what: `${node.name} to follow`, ...waitOptions });
  }
  t.pass(`all followed after ${since(began)}`);
  await gossipHasControllerAt(address);
});

t.test('no agent.yaml was edited, and no request failed', async (t) => {
  t.same(await configurations(), configured);
  const [result] = Object.values((await traffic?.stop()) ?? {});
  t.same(result?.failures, []);
  t.comment(`${result?.requests} requests`);
});
