import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { startController } from '../controller.js';
import { admin, agents, apply, ended, fixture, options, specOf, start } from '../controller.test.support.js';
import type { FakeAgent } from './link/fake-agent.test.support.js';

t.test('an agent that would ignore a container is refused', async (t) => {
  const controller = await startController(options(fixture(t)));
  t.teardown(() => controller.stop());
  const { planner, nodes } = controller.parts;
  const [agent] = (await agents(t, controller, ['a'], true)) as [FakeAgent];
  // A digest needs no registry.
  const image = `127.0.0.1/app@sha256:${'a'.repeat(64)}`;
  const spec = `cluster: shoal\nservices: { app: { blueprint: container, nodes: [a], params: { image: "${image}" } } }`;
  const plan = () => planner.plan({ spec, file: 'cluster.yaml', onNodes: false }, admin);
  await t.resolves(plan());
  agent.disconnect();
  await until('the link to close', () => !nodes.view('a').connected);
  agent.runsContainers = false;
  await agent.connect();
  await t.rejects(plan(), { message: /^The agent on a is too old for the container of service "app"/ });
});

t.test("calls are refused for an agent that can't run their proxy", async (t) => {
  const controller = await startController(options(fixture(t)));
  t.teardown(() => controller.stop());
  const { planner, nodes } = controller.parts;
  const [agent] = (await agents(t, controller, ['a'], true)) as [FakeAgent];
  const spec = `cluster: shoal
services:
  api: { blueprint: haproxy, count: 0, params: { service: web } }
  web: { blueprint: nginx, nodes: [a], params: { upstreams: [{ address: api, via: proxy }] } }`;
  const plan = () => planner.plan({ spec, file: 'cluster.yaml', onNodes: false }, admin);
  const reconnect = async (change: Partial<FakeAgent>) => {
    agent.disconnect();
    await until('the link to close', () => !nodes.view('a').connected);
    await Object.assign(agent, change).connect();
  };
  await t.resolves(plan());
  await reconnect({ proxiesCalls: false });
  await t.rejects(plan(), { message: /^The agent on a is too old for the calls .* of service "web"/ });
  await reconnect({ proxiesCalls: true, facts: { supervisor: 'process' } });
  await until('its facts', () => nodes.facts('a')['supervisor']);
  await t.rejects(plan(), { message: /^cluster.yaml:4:.*needs systemd, but the agent on a has/ });
});

t.test('an agent that would ignore a setting for locations is too old for it', async (t) => {
  const controller = await startController(options(fixture(t)));
  t.teardown(() => controller.stop());
  const { planner, nodes } = controller.parts;
  const [agent] = (await agents(t, controller, ['a'], true)) as [FakeAgent];
  agent.disconnect();
  await until('the link to close', () => !nodes.view('a').connected);
  await Object.assign(agent, { runsApplications: true, proxiesCalls: false }).connect();
  const plan = (blueprint: string, params: object) => {
    const own = { blueprint, nodes: ['a'], params: { service: 'web', ...params } };
    const spec = JSON.stringify({
      cluster: 'shoal',
      services: { web: { blueprint: 'nginx', count: 0 }, own },
    });
    return planner.plan({ spec, file: 'cluster.yaml', onNodes: false }, admin);
  };
  for (const blueprint of ['haproxy', 'nginx-lb']) {
    await t.resolves(plan(blueprint, {}));
    await t.rejects(plan(blueprint, { preferSite: true }), {
      message: /too old for the parameter "preferSite"/,
    });
  }
  const dns = { names: ['shop.test'], command: '/bin/hook' };
  await t.resolves(plan('dns-failover', dns));
  await t.rejects(plan('dns-failover', { ...dns, database: { address: 'web' } }), {
    message: /too old for the database check/,
  });
});

t.test('secrets that would not reach a node are refused by the plan', async (t) => {
  const controller = await startController(options(fixture(t)));
  t.teardown(() => controller.stop());
  const { planner, nodes, secrets } = controller.parts;
  const [agent] = (await agents(t, controller, ['a'], true)) as [FakeAgent];
  const plan = async (count: number, kibibytes: number) => {
    const services: Record<string, object> = {};
    for (let number = 0; number < count; number += 1) {
      await secrets.set(`s${number}`, 'x'.repeat(kibibytes * 1024), admin);
      services[`web${number}`] = {
        blueprint: 'web',
        nodes: ['a'],
        params: { body: { secret: `s${number}` } },
      };
    }
    const spec = JSON.stringify({ cluster: 'shoal', services });
    return planner.plan({ spec, file: 'cluster.yaml', onNodes: false }, admin);
  };
  await t.resolves(plan(29, 512));
  await t.rejects(plan(31, 512), { message: 'The secrets of node a are larger than 15 MiB together' });
  agent.disconnect();
  await until('the link to close', () => !nodes.view('a').connected);
  agent.takesLongSecrets = false;
  await agent.connect();
  await t.resolves(plan(1, 127));
  await t.rejects(plan(1, 128), {
    message: /^The agent on a is too old for the large secret "s0" of service/,
  });
});

t.test("a deadline names the health check, although the agent doesn't report its wait", async (t) => {
  const controller = await start(t, fixture(t));
  const [agent] = (await agents(t, controller, ['a'])) as [FakeAgent];
  agent.behavior = 'hold';
  const { revision } = await apply(controller, specOf('one', 'rollout: {nodeDeadline: 3s, onFailure: stop}'));
  await until('the offer', () => agent.offers.length > 0);
  agent.send({ stepEvents: [{ revision, service: 'web', step: 'run', kind: 'done' }] });
  agent.sendReport({ state: 'GATING' });
  await ended(controller, revision);
  const { nodes } = await controller.parts.rollouts.get(revision);
  t.match(nodes[0]?.failure, { service: 'web', message: /It was waiting for web\/health$/ });
});

t.test("an agent that can't list leftovers is named", async (t) => {
  const controller = await startController(options(fixture(t)));
  t.teardown(() => controller.stop());
  await agents(t, controller, ['a'], true);
  t.match(await controller.parts.servicePurge.list({ name: 'web' }), {
    nodes: [{ node: 'a', problem: 'The agent on a is too old for this' }],
  });
});
