import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Manifest } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import {
  agents,
  apply,
  awaitsPromotion,
  blueprint,
  ended,
  fixture,
  start,
} from '../../controller.test.support.js';
import type { FakeAgent } from '../../serve/link/fake-agent.test.support.js';

const download = `  - {id: get, type: download, url: "http://127.20.0.1/{{ params.body }}", sha256: ${'a'.repeat(64)}, path: /tmp/app}\n`;

/** Four nodes that run `web`, and `app` with a download. In the next rollout, each waits for the test. */
async function cluster(t: Test, rollout = '{}') {
  const directory = fixture(t);
  mkdirSync(join(directory, 'blueprints/app'));
  const text = blueprint.replaceAll('web', 'app').replace('steps:\n', `steps:\n${download}`);
  writeFileSync(join(directory, 'blueprints/app/blueprint.yaml'), text);
  const controller = await start(t, directory);
  const all = await agents(t, controller, ['a', 'b', 'c', 'd']);
  const change = (bodies: Record<'web' | 'app', string>, policy = rollout) => {
    const services = Object.entries(bodies).map(
      ([name, body]) => `  ${name}: {blueprint: ${name}, nodes: all, params: {body: ${body}}}\n`,
    );
    return apply(controller, `cluster: shoal\nservices:\n${services.join('')}rollout: ${policy}\n`);
  };
  await ended(controller, (await change({ web: 'one', app: 'one' }, '{strategy: all-at-once}')).revision);
  for (const agent of all) agent.behavior = 'hold';
  const [a, b, c, d] = all as [FakeAgent, FakeAgent, FakeAgent, FakeAgent];
  /** The nodes that were asked, as often as they were. */
  const asked = (): string[] =>
    all.flatMap(({ received, identity }) =>
      received.filter(({ check }) => check?.fetchAhead).map(() => identity.node),
    );
  const gate = async (agent: FakeAgent): Promise<void> => {
    await until('its offer', () => agent.report.state === 'CONVERGING');
    agent.sendReport({ state: 'GATING' });
    await until('its report', () => controller.parts.nodes.measured(agent.identity.node)?.state === 'gating');
  };
  const pass = async (agent: FakeAgent): Promise<void> => {
    await gate(agent);
    agent.finish(agent.report.convergingHash ?? '', 2);
  };
  /** Resolves when the driver has had a turn, and the agents have what it sent. */
  const settle = async (): Promise<void> => {
    const turn = new Promise((resolve) => controller.parts.driver.onWaiting(resolve));
    controller.parts.driver.wake();
    await turn;
    for (const { identity } of all) await controller.parts.nodes.session(identity.node).ask.members();
  };
  return { controller, a, b, c, d, change, asked, gate, pass, settle };
}

t.test('the next node fetches while the one before it is judged, and gets no offer', async (t) => {
  const { a, b, change, asked, gate, pass, settle } = await cluster(t);
  await change({ web: 'one', app: 'two' });
  await until('the first offer', () => a.offers.length === 2);
  await settle();
  t.strictSame(asked(), [], 'not while the first node may still fetch');
  await gate(a);
  await until('the request', () => asked().length > 0);
  await settle();
  t.strictSame(asked(), ['b']);
  t.equal(b.offers.length, 1);
  t.match(String(b.received.find(({ check }) => check)?.check?.manifest?.payload), '"body":"two"');
  a.sendReport({ state: 'CONVERGING' });
  await pass(a);
  await gate(b);
  await until('the next request', () => asked().length > 1);
  t.strictSame(asked(), ['b', 'c']);
});

t.test('as many nodes fetch as change at once, but no outdated agent', async (t) => {
  const { a, b, d, change, asked, gate, settle } = await cluster(t, '{strategy: batches, batch: 2}');
  d.disconnect();
  d.version = '0.0.1';
  await d.connect();
  await change({ web: 'one', app: 'two' });
  await gate(a);
  await settle();
  t.strictSame(asked(), []);
  await gate(b);
  await until('the request', () => asked().length > 0);
  await settle();
  t.strictSame(asked(), ['c']);
});

t.test('a change of a service without downloads asks nobody', async (t) => {
  const { a, change, asked, gate, settle } = await cluster(t);
  await change({ web: 'two', app: 'one' });
  await gate(a);
  await settle();
  t.strictSame(asked(), []);
});

t.test('nothing gets past a canary before it is promoted', async (t) => {
  const { a, change, asked, gate, settle } = await cluster(t, '{strategy: canary}');
  await change({ web: 'one', app: 'two' });
  await gate(a);
  await settle();
  t.strictSame(asked(), []);
});

t.test("beside a canary, a node fetches only the rollout's own services", async (t) => {
  const { controller, a, b, change, asked, gate, pass } = await cluster(t);
  await change({ web: 'two', app: 'one' }, '{strategy: canary}');
  await pass(a);
  await awaitsPromotion(controller, 2);
  await change({ web: 'two', app: 'two' });
  await gate(a);
  await until('the request', () => asked().length > 0);
  const payload = String(b.received.find(({ check }) => check)?.check?.manifest?.payload);
  const { revision, services } = JSON.parse(payload) as Manifest;
  t.same(
    [revision, Object.fromEntries(services.map(({ name, params }) => [name, params['body']]))],
    [3, { web: 'one', app: 'two' }],
  );
});
