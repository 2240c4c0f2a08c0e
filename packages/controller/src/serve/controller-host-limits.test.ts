import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { startController } from '../controller.js';
import { admin, agents, fixture, options } from '../controller.test.support.js';
import type { FakeAgent } from './link/fake-agent.test.support.js';

t.test('calls are refused for a host without systemd', async (t) => {
  const controller = await startController(options(fixture(t)));
  t.teardown(() => controller.stop());
  const { planner, nodes } = controller.parts;
  const [agent] = (await agents(t, controller, ['a'])) as [FakeAgent];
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
  await reconnect({ facts: { supervisor: 'process' } });
  await until('its facts', () => nodes.facts('a')['supervisor']);
  await t.rejects(plan(), { message: /^cluster.yaml:4:.*needs systemd, but the agent on a has/ });
});

t.test('secrets that would not reach a node are refused by the plan', async (t) => {
  const controller = await startController(options(fixture(t)));
  t.teardown(() => controller.stop());
  const { planner, secrets } = controller.parts;
  await agents(t, controller, ['a']);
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
});
