import type { StatusView } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';

// A host that gets another IP address, and a cloned machine.

let cluster: Cluster;
let node1: Host;
let node2: Host;

t.before(async () => {
  cluster = await createCluster({ nodes: ['node1', 'node2'] });
  [node1, node2] = cluster.nodes as [Host, Host];
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

const agentState = '/var/lib/shoal/agent';

t.test('a host with a new IP address reconnects within seconds', async (t) => {
  const address = node1.address.replace(/\d+$/, '77');
  const changed = performance.now();
  await node1.exec(`ip address del ${node1.address}/24 dev host0 && ip address add ${address}/24 dev host0`);
  const seen = async (by?: Host): Promise<string> => {
    const member = (await cluster.view(by)).find(({ name }) => name === 'node1');
    return `${member?.state} ${member?.address}`;
  };
  const expected = `alive ${address}:9896`;
  await cluster.lab.waitFor(async () => (await seen(node2)) === expected && (await seen()) === expected, {
    what: 'the new address in the gossip',
    timeoutMs: 30_000,
  });
  t.comment(`announced after ${((performance.now() - changed) / 1000).toFixed(1)} s`);
  const isOk = async (): Promise<boolean> => {
    const node = await cluster.node(node1);
    return node.status === 'ok' && node.connected && node.address === `${address}:9896`;
  };
  await cluster.lab.waitFor(isOk, { what: 'the node to be ok at its new address', timeoutMs: 30_000 });
});

t.test('a cloned machine is refused, with instructions to join as a separate node', async (t) => {
  await node2.exec('systemctl stop shoal-agent');
  await cluster.shoal(['node', 'rm', 'node2']);
  const { stdout } = await node1.exec(`tar -C ${agentState} -c . | base64 -w0`);
  await node2.exec(`rm -r ${agentState}/* && base64 -d | tar -C ${agentState} -x`, { input: stdout });
  await node2.exec('systemctl start shoal-agent');

  const both = /identity of node "node1": node1 \(.+\) is connected, node2 \(.+\) is refused/;
  const warned = async (): Promise<boolean> =>
    (await cluster.ask<StatusView>('status')).warnings.some((warning) => both.test(warning));
  await cluster.lab.waitFor(warned, { what: 'the warning of the controller', timeoutMs: 30_000 });
  const local = (await node2.exec('shoal status --local')).stdout;
  t.match(local, both);
  t.match(local, 'systemctl stop shoal-agent && shoal agent reset');
  t.match(await cluster.node(node1), { connected: true, facts: { hostname: 'node1' } });
  t.equal((await cluster.members())['node1'], 'alive');

  await node2.exec('systemctl stop shoal-agent && shoal agent reset');
  const token = (await cluster.shoal(['token', 'create'])).stdout.trim();
  await node2.write(
    '/etc/shoal/agent.yaml',
    `cluster: {controller: 'controller:9898', token: ${token}}\n`,
    0o600,
  );
  await node2.exec('systemctl start shoal-agent');
  const joined = async (): Promise<boolean> => (await cluster.node(node2)).status === 'ok';
  await cluster.lab.waitFor(joined, { what: 'the copy as a node of its own', timeoutMs: 30_000 });
  t.match(await cluster.node(node1), { connected: true, status: 'ok' });
});
