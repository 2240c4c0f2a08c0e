import type { NodeView, RevisionView } from '@shoal/common';
import t, { type Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import { procedure } from '../../cluster/procedure.js';
import type { Host } from '../../machine/host.js';

// Nodes are renamed and readdressed under load.

const spec = `cluster: shoal
${procedure('Turn it on', {}, 'guides/hosts-file.md')('hostsFile')}
rollout: { strategy: all-at-once, gate: { observe: 0s } }
services:
  web:
    blueprint: nginx
    nodes: [web1, web2]
    params: { port: 8080, body: served }
    perNode: { web2: { body: drained } }
  balancer:
    blueprint: haproxy
    nodes: [lb1]
    params: { service: web, port: 8080, listenPort: 8000 }
`;

let cluster: Cluster;
let lb: Host;
let web1: Host;
let web2: Host;
/** /etc/hosts without the block. */
let original: string;

t.before(async () => {
  cluster = await createCluster({ nodes: ['lb1', 'web1', 'web2'] });
  [lb, web1, web2] = cluster.nodes as [Host, Host, Host];
  original = `127.0.0.1 localhost\n# Büro\r\n${cluster.controller.address} controller`;
  for (const host of cluster.nodes) await host.write('/etc/hosts', original);
  await lb.exec('cp /etc/hosts /root/hosts && mount --bind /root/hosts /etc/hosts');
  await cluster.apply(spec, 'two servers and a balancer');
  // Requests get the wrong answer if web1 is ever missing from the pool.
  await cluster.shoal(['node', 'drain', 'web2']);
  await poolIs(web1.address);
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

const waitFor = (what: string, holds: () => Promise<boolean>) =>
  cluster.lab.waitFor(holds, { what, timeoutMs: 90_000 });
const otherAddress = (last: number) => web1.address.replace(/\d+$/, String(last));
const hasLogs = (node: string) =>
  waitFor(
    `logs of ${node}`,
    async () => (await cluster.shoal(['logs', '--node', node, '-n', '1'])).stdout !== '',
  );
const rolledOut = () =>
  waitFor(
    'the rollout',
    async () => (await cluster.ask<RevisionView[]>('revision', 'ls'))[0]?.status === 'active',
  );

function poolIs(address: string): Promise<unknown> {
  return waitFor(`only ${address} in the pool`, async () => {
    const text = await lb.read('/etc/haproxy/shoal-members.cfg');
    return text.includes(`${address}:8080`) && !text.includes(`${web2.address}:8080`);
  });
}

/** An empty address: the name is unknown. */
function resolves(host: Host, name: string, address: string): Promise<unknown> {
  return waitFor(`${name} to be "${address}" on ${host.name}`, async () => {
    const { stdout } = await host.exec(`getent -s files hosts ${name}`, { check: false });
    return stdout.split(' ')[0] === address;
  });
}

async function timed(t: Test, script: string): Promise<void> {
  const start = performance.now();
  const { stdout, stderr } = await cluster.controller.exec(script, { timeoutMs: 150_000 });
  t.comment(`${((performance.now() - start) / 1000).toFixed(1)} s: ${stdout.trim()}`);
  t.notMatch(stderr, 'warning');
}

async function underTraffic(t: Test, change: () => Promise<void>): Promise<void> {
  const url = `http://${lb.address}:8000`;
  await waitFor('answers from web1 only', async () => {
    const answers = await Promise.all([1, 2, 3, 4].map(() => cluster.lab.fetch(url)));
    return answers.every(({ body }) => body.startsWith('served'));
  });
  const processes = () => Promise.all([web1.mainPid('nginx'), lb.mainPid('haproxy')]);
  const before = await processes();
  const mix = [{ path: '/', expect: '^served$', weight: 1 }];
  const load = startLabLoad(cluster.lab, {
    targets: [url],
    requestsPerSecond: 200,
    mix,
    fresh: 0.3,
    connections: 10,
  });
  try {
    await change();
  } finally {
    const report = await load.stop();
    t.comment(describeLoad(report));
    t.ok(report.requests > 0);
    t.equal(report.standardFailures, 0, 'no request failed');
  }
  t.same(await processes(), before, 'no service was restarted');
}

t.test('a server and its load balancer are renamed under traffic', async (t) => {
  await resolves(lb, 'web1', web1.address);
  await underTraffic(t, async () => {
    await hasLogs('web1');
    await timed(t, procedure('Rename a node', { 'web-1': 'web1' }, 'guides/change-nodes.md')('rename'));
    await rolledOut();
    await timed(t, 'shoal node rename lb1 edge');
    await rolledOut();
  });
  await resolves(lb, 'shop-1', web1.address);
  await resolves(lb, 'web1', '');
  for (const node of ['web1', 'shop-1']) await hasLogs(node);
});

t.test('a server is readdressed under traffic, unless the address is unusable', async (t) => {
  const [good, blocked] = [otherAddress(77), otherAddress(78)];
  const step = procedure(
    "Change a node's address",
    { 'web-1': 'shop-1', '10.1.0.7': good },
    'guides/change-nodes.md',
  );
  const refusal = async () =>
    (await cluster.shoal(['node', 'readdress', 'shop-1', blocked], { check: false })).stderr;
  await underTraffic(t, async () => {
    t.match(await refusal(), "the host doesn't have this address");
    for (const address of [good, blocked]) await web1.exec(`ip address add ${address}/24 dev host0`);
    await lb.exec(`ip route add unreachable ${blocked}`);
    t.match(await refusal(), `shop-1 keeps its address: edge can't reach the gossip at ${blocked}:9896`);
    await timed(t, step('10.1.0.7'));
    await poolIs(good);
    await resolves(web2, 'shop-1', good);

    await web1.kill(await web1.mainPid('shoal-agent'), 'KILL');
    await waitFor('the next agent', async () => {
      const { stdout } = await web1.exec('shoal status --local --json', { check: false });
      return /"link": ?"connected"/.test(stdout);
    });
    t.match(await cluster.ask<NodeView>('node', 'show', 'shop-1'), {
      address: `${good}:9896`,
      chosenAddress: good,
    });
    await timed(t, step('auto'));
    await poolIs(web1.address);
  });
});

t.test('a removed node leaves all hosts files, and gets its own back', async (t) => {
  await cluster.shoal(['node', 'rm', 'web2', '--keep-gossip-key']);
  await resolves(lb, 'web2', '');
  await t.resolves(waitFor('the original file', async () => (await web2.read('/etc/hosts')) === original));
});

t.test('the block follows a new address without the controller, and a purge removes it', async (t) => {
  await cluster.controller.exec('systemctl stop shoal-controller');
  const address = otherAddress(79);
  await web1.exec(`ip -4 address flush dev host0 && ip address add ${address}/24 dev host0`);
  await resolves(lb, 'shop-1', address);
  await lb.exec('dpkg --purge shoal-agent');
  t.equal(await lb.read('/etc/hosts'), original);
});
