import { fileURLToPath } from 'node:url';
import type { FakeAgent as Agent } from '../../packages/controller/src/serve/link/fake-agent.test.support.js';
import type { ControllerProcess } from '../propagation/shoal.js';
import { enrollNodes } from '../shared/enroll-nodes.js';
import { balancers, names, services, spec } from './console-spec.js';

const controllerCode = fileURLToPath(new URL('../../../packages/controller/dist', import.meta.url));
const { FakeAgent } = (await import(
  `${controllerCode}/serve/link/fake-agent.test.support.js`
)) as typeof import('../../packages/controller/src/serve/link/fake-agent.test.support.js');

const { sampleOf } = (await import(
  `${controllerCode}/observe/telemetry/traffic/traffic.test.support.js`
)) as typeof import('../../packages/controller/src/observe/telemetry/traffic/traffic.test.support.js');

/** As often as agents send their samples. */
const sampleEveryMs = 10_000;

/**
 * Connects fake agents, and rolls out services that they report as healthy. The load balancers report requests to
 * each backend. `stops` gets what ends them.
 */
export async function fillCluster(controller: ControllerProcess, stops: (() => unknown)[]): Promise<void> {
  const { address, client } = controller;
  const { token } = await client.call('token.create', { uses: names.length });
  const agents: Agent[] = [];
  for await (const identity of enrollNodes(address, token, names)) {
    const agent = new FakeAgent(address, identity);
    stops.push(() => agent.close());
    agents.push(agent);
    agent.gossipAddress = `${addressOf(identity.node)}:9896`;
    await agent.connect();
  }
  await controller.rolledOut((await client.call('spec.apply', { spec })).revision);
  for (const agent of agents) reportHealth(agent);
  let sequence = 0;
  const report = (atMs: number) => {
    sequence += 1;
    return Promise.all(agents.map((agent) => reportTraffic(agent, sequence, atMs)));
  };
  for (let ago = 60_000; ago >= 0; ago -= sampleEveryMs) await report(Date.now() - ago);
  // A report that is on its way when the agents close fails.
  const timer = setInterval(() => report(Date.now()).catch(() => undefined), sampleEveryMs);
  stops.push(() => clearInterval(timer));
}

function addressOf(node: string): string {
  const index = names.indexOf(node);
  return `127.20.${Math.floor(index / 250) + 10}.${(index % 250) + 1}`;
}

function reportHealth(agent: Agent): void {
  const { node } = agent.identity;
  const own = services.filter(({ nodes }) => nodes.includes(node));
  agent.sendReport({
    services: own.map(({ name, blueprint, nodes }) => ({
      ...{ service: name, process: 'running', health: 'healthy' },
      ...(blueprint === 'postgresql' && nodes[0] === node && { primarySinceMs: Date.now() }),
    })),
  });
}

async function reportTraffic(agent: Agent, sequence: number, atMs: number): Promise<void> {
  const balancer = balancers.find(({ nodes }) => nodes.includes(agent.identity.node));
  if (balancer === undefined) return;
  const servers = balancer.backends.flatMap(({ nodes, port }) =>
    nodes.map((node) => `${addressOf(node)}:${port}`),
  );
  const requests = servers.flatMap((backend) =>
    [0.004, 0.01, 0.02, 0.09].map((seconds) => ({ backend, seconds })),
  );
  await agent.shipStats({ spoolId: 'stats', samples: [sampleOf(sequence, atMs, balancer.name, requests)] });
}
