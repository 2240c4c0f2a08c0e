import { ShoalError } from '@shoal/common';
import { poolOf } from './balancer.js';
import { unlessEnded } from './processes.js';
import type { ScenarioContext } from './scenario.js';

/** Kills a backend's node, waits until the cluster has noticed, and starts it again. */
export async function lostNode(context: ScenarioContext): Promise<void> {
  const { cluster, balancer, say, report, waitFor, pause, afterwards } = context;
  const { layout } = cluster;
  const backends = await poolOf(balancer, layout);
  const entry = new URL(balancer.url).hostname;
  const node = layout.nodes.findLast(({ name, address }) => backends.includes(name) && address !== entry);
  if (node === undefined || backends.length < 2)
    throw new ShoalError(
      'demo-not-ready',
      `The pool needs at least two nodes, but has ${backends.join(', ') || 'none'}`,
    );
  const { name } = node;
  const observe = async (): Promise<string> => {
    const { member, status } = await cluster.client.call('node.get', { name });
    report('Gossip', `${name} is ${member}`);
    return status;
  };
  await observe();
  afterwards(async () => {
    say(`Starting ${name} again`);
    const agent = cluster.startAgent(node);
    await unlessEnded([agent], agent.waitForField('msg', 'agent started'));
    await waitFor(`${name} to return`, async () => (await observe()) === 'ok');
  });
  say(`Killing the agent and the services of ${name}, as in a power failure`);
  await cluster.killNode(node);
  await waitFor(
    `${name} to leave the pool`,
    async (pool) => (await observe()) === 'down' && !pool.some((one) => one.startsWith(name)),
  );
  await pause(`See http://${layout.httpAddress}/`);
}
