import type { FakeAgent as Agent } from '../../packages/controller/src/serve/link/fake-agent.test.support.js';
import type { ControllerProcess } from '../propagation/shoal.js';
import { enrollNodes } from '../shared/enroll-nodes.js';

const controllerCode = new URL('../../../packages/controller/dist', import.meta.url).pathname;
const { FakeAgent } = (await import(
  `${controllerCode}/serve/link/fake-agent.test.support.js`
)) as typeof import('../../packages/controller/src/serve/link/fake-agent.test.support.js');

const names = Array.from({ length: 500 }, (_, index) => `node-${index + 1}`);

/** One service on all nodes, and the others on ten each. */
const services = Array.from({ length: 100 }, (_, index) => ({
  name: `web-${index}`,
  nodes: index === 0 ? names : names.slice((index % 50) * 10, (index % 50) * 10 + 10),
}));

/** The size of the cluster. */
export const size: Readonly<Record<string, number>> = { nodes: names.length, services: services.length };

/** Connects fake agents, and rolls out services that they report as healthy. `stops` gets what ends them. */
export async function fillCluster(controller: ControllerProcess, stops: (() => unknown)[]): Promise<void> {
  const { address, client } = controller;
  const { token } = await client.call('token.create', { uses: names.length });
  const agents: Agent[] = [];
  for await (const identity of enrollNodes(address, token, names)) {
    const agent = new FakeAgent(address, identity);
    stops.push(() => agent.close());
    agents.push(agent);
    await agent.connect();
  }
  const lines = services.map(
    ({ name, nodes }, index) => `  ${name}:
    blueprint: nginx
    nodes: ${nodes === names ? 'all' : `[${nodes.join(', ')}]`}
    params: { listenPort: ${8000 + index}, body: ${name} }
`,
  );
  const spec = `cluster: bench\nservices:\n${lines.join('')}rollout: { strategy: all-at-once, gate: { observe: 0s } }\n`;
  await controller.rolledOut((await client.call('spec.apply', { spec })).revision);
  for (const agent of agents) {
    const own = services.filter(({ nodes }) => nodes.includes(agent.identity.node));
    agent.sendReport({
      services: own.map(({ name }) => ({ service: name, process: 'running', health: 'healthy' })),
    });
  }
}
