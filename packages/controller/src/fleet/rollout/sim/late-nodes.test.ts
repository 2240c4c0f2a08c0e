import { setImmediate } from 'node:timers/promises';
import { createLogger, loadBlueprints, type RolloutPolicy, type Spec } from '@shoal/common';
import { type Test, t } from 'tap';
import { MemoryStore } from '../../../base/store/memory-store.js';
import { type Policy, policyOf } from '../policy.js';
import { ModelAgent } from './model-agent.test.support.js';
import { ModelController } from './model-controller.test.support.js';

const blueprint = `name: web
version: 1.0.0
description: a service for tests
parameters:
  code: {type: integer, description: its release}
steps:
  - {id: conf, type: file, path: /tmp/web.conf, content: "{{ params.code }}"}
process: {command: [/bin/true]}
`;

const web = (code: number, nodes: 'all' | string[] = 'all') => ({
  blueprint: 'web',
  nodes,
  params: { code },
});

/** Nodes n0 and n1 in virtual time. `down` has those without a connection. */
async function cluster(t: Test, migrated: string[] = []) {
  const newAgent = () => new ModelAgent({ fails: () => false, duration: () => 1, started: () => {} });
  const [early, late] = [newAgent(), newAgent()];
  const world = {
    store: new MemoryStore(),
    blueprints: await loadBlueprints([t.testdir({ web: { 'blueprint.yaml': blueprint } })]),
    agents: new Map(Object.entries({ n0: early, n1: late })),
    limit: 20,
    logger: createLogger({ name: 'simulation', level: 'silent' }),
    now: 0,
    migrated,
    stored: () => {},
  };
  const controller = new ModelController(world);
  await controller.start();
  t.teardown(() => controller.driver.stop());
  const down = new Set<string>();
  const pass = async (): Promise<void> => {
    for (const end = world.now + 12; world.now < end; world.now += 1) {
      for (const [name, agent] of world.agents) {
        agent.tick();
        controller.link(name, agent, !down.has(name), false);
      }
      await setImmediate();
      await controller.queue.idle();
    }
  };
  const apply = async (
    services: Spec['services'],
    rollout: RolloutPolicy = {},
    more: Partial<Policy> = {},
  ) => {
    const policy = { ...policyOf({ watch: '0s', ...rollout }), ...more };
    const revision = await controller.queue.run(() => controller.commit(services, policy));
    await pass();
    return revision;
  };
  const offers = t.capture(late, 'offered', late.offered);
  const partFor = (service: string) => {
    const { parts = [] } = offers.calls.at(-1)?.args[0] ?? {};
    return (
      parts.find(({ services }) => services?.includes(service)) ??
      parts.find(({ services }) => !services?.length)
    );
  };
  await pass();
  return { ...controller, late, down, pass, apply, partFor };
}

t.test('a node that only loses a service while it is offline succeeds once it is back', async (t) => {
  const c = await cluster(t);
  await c.apply({ shop: web(1), blog: web(1) });
  c.down.add('n1');
  const revision = await c.apply({ shop: web(1), blog: web(1, ['n0']) });
  t.match(c.rollouts.find(revision), { status: 'succeeded' });
  c.down.clear();
  await c.pass();
  t.equal(c.late.running.get('blog'), undefined);
  t.equal(c.rollouts.find(revision)?.nodes.find(({ node }) => node === 'n1')?.status, 'succeeded');
});

t.test('a node that returns gets each service with the revision of its own good version', async (t) => {
  const c = await cluster(t);
  await c.apply({ shop: web(1), blog: web(1) });
  await c.apply({ shop: web(1), blog: web(2) }, { strategy: 'canary' });
  await c.apply({ shop: web(3), blog: web(2) });
  c.down.add('n1');
  await c.apply({ shop: web(4), blog: web(2) });
  c.down.clear();
  await c.pass();
  t.same([c.partFor('shop')?.revision, c.partFor('blog')?.revision], [4, 1]);
});

t.test("a node that returns isn't judged by the traffic of a version that was accepted", async (t) => {
  const c = await cluster(t, ['shop']);
  await c.apply({ shop: web(1) });
  c.down.add('n1');
  await c.apply({ shop: web(2) }, {}, { isAccepted: true });
  c.down.clear();
  await c.pass();
  t.match(c.partFor('shop'), { revision: 2, gate: { observeMs: 0 } });
});

t.test('the gate of a node that returns is chosen for all services that it has missed', async (t) => {
  const c = await cluster(t);
  await c.apply({ shop: web(1), blog: web(1), wiki: web(1) });
  c.down.add('n1');
  await c.apply({ shop: web(2), blog: web(1), wiki: web(1) });
  await c.apply({ shop: web(2), blog: web(3), wiki: web(1) });
  const asked: (readonly string[])[] = [];
  c.offers.gateWith((_part, _manifest, changed) => void asked.push(changed.toSorted()));
  c.down.clear();
  await c.pass();
  t.same(asked, [['blog', 'shop']]);
});

t.test(
  'after a recovery, a node keeps a service that the controller has never seen until its turn',
  async (t) => {
    const c = await cluster(t);
    await c.apply({ shop: web(1) });
    const { shop } = Object.fromEntries(c.late.running);
    c.late.running.set('newer', shop && { ...shop, name: 'newer' });
    await c.rollouts.setTargets(c.targets.all.map((target) => ({ ...target, suspended: { good: 0 } })));
    await c.apply({ shop: web(1), blog: web(1, ['n0']) }, { strategy: 'canary' });
    t.ok(c.targets.get('n1')?.suspended, 'it gets no offer');
  },
);

t.test("a rollout sets no target for a service that the node doesn't have", async (t) => {
  const c = await cluster(t);
  await c.apply({ shop: web(1, ['n0']), blog: web(1, ['n1']) });
  await c.apply({ shop: web(2, ['n0']), blog: web(2, ['n1']) }, { strategy: 'canary' });
  t.same(Object.keys(c.targets.get('n0')?.services ?? {}), ['shop']);
});
