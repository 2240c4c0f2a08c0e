import { orderParams, version } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import {
  admin,
  agents,
  apply,
  awaitsPromotion,
  ended,
  fixture,
  reconnectAs,
  specOf,
  start,
} from '../controller.test.support.js';
import type { FakeAgent } from './link/fake-agent.test.support.js';

const old = '0.0.1';
const bodyOf = ({ offers }: FakeAgent): unknown => offers.at(-1)?.services[0]?.params['body'];

/** The nodes a and b run revision 1. */
async function cluster(t: Test, spec = specOf('one')) {
  const controller = await start(t, fixture(t));
  const [a, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  await ended(controller, (await apply(controller, spec)).revision);
  const { parts } = controller;
  const rollout = (revision: number) => parts.rollouts.get(revision);
  const says = (revision: number, text: string) =>
    until(text, async () => (await rollout(revision)).message.includes(text));
  const request = (what: 'abort' | 'pause' | 'resume' | 'promote', revision: number) =>
    parts.driver.request({ what, revision }, admin);
  const runAs = (agent: FakeAgent, version: string) => reconnectAs(controller, agent, version);
  return { controller, parts, a, b, rollout, says, request, runAs };
}

t.test('a rollout skips and names an outdated agent, which catches up after its upgrade', async (t) => {
  const { controller, parts, b, rollout, runAs } = await cluster(t);
  await runAs(b, old);
  t.match(parts.nodes.view('b'), { status: 'ok', needsUpgrade: 'agent' }, 'it runs what it should');
  t.match(await parts.planner.plan({ spec: specOf('two'), file: 'cluster.yaml', onNodes: true }, admin), {
    warnings: ["This change doesn't reach b until the agent is upgraded. Run: shoal upgrade"],
    nodes: [
      { differences: [{}] },
      { note: `The agent on b runs version ${old}, and the controller ${version}` },
    ],
  });
  await ended(controller, (await apply(controller, specOf('two'))).revision);
  t.match(await rollout(2), {
    status: 'succeeded',
    notice: { severity: 'warning' },
    message: 'b keeps its current configuration until its agent is upgraded. Upgrade: shoal upgrade.',
    nodes: [{ status: 'succeeded' }, { status: 'offline', needsUpgrade: 'agent' }],
  });
  t.same([bodyOf(b), parts.nodes.view('b').status], ['one', 'behind']);
  await runAs(b, version);
  await until('b to catch up', async () => (await rollout(2)).nodes[1]?.status === 'succeeded');
  t.same([bodyOf(b), (await rollout(2)).message], ['two', '']);
});

t.test('an agent with another patch version gets manifests, and one of a newer release none', async (t) => {
  const { controller, a, b, rollout, runAs } = await cluster(t);
  await runAs(a, version.replace(/\d+$/, '99'));
  await runAs(b, '99.0.0');
  await ended(controller, (await apply(controller, specOf('two'))).revision);
  t.same([a, b].map(bodyOf), ['two', 'one']);
  t.match((await rollout(2)).message, 'b keeps its current configuration until the controller is upgraded');
});

t.test("an outdated agent doesn't hold up a change of other nodes", async (t) => {
  const spec = (body: string) => specOf('one', `    perNode: {a: {body: ${body}}}\n`);
  const { controller, b, rollout, runAs } = await cluster(t, spec('first'));
  await runAs(b, old);
  await ended(controller, (await apply(controller, spec('second'))).revision);
  t.match(await rollout(2), {
    status: 'succeeded',
    notice: null,
    nodes: [{}, { status: 'succeeded', batch: 0 }],
  });
});

t.test('a rollout that needs only outdated agents says so, and lets their upgrade run', async (t) => {
  const { controller, parts, a, b, rollout, says, runAs } = await cluster(t);
  for (const agent of [a, b]) {
    agent.report = { ...agent.report, tasks: { kinds: ['upgrade'] } };
    await runAs(agent, old);
  }
  await apply(controller, specOf('two'));
  await says(2, 'a, b keep their current configuration until their agents are upgraded');
  t.equal((await rollout(2)).status, 'running');
  const packages = ['shoal', 'shoal-agent'].map((name) => ({
    name,
    architecture: '',
    version,
    sha256: '',
    bytes: 1,
  }));
  const params = orderParams({
    id: 'u',
    action: 'install',
    version,
    seconds: 60,
    packages,
    keys: [],
  });
  await parts.maintenance.start({ kind: 'upgrade', title: 'Upgrade', params, timeoutMs: 60_000 }, admin);
  for (const agent of [a, b]) {
    const finish = async (stage: string, before?: () => Promise<void>) => {
      const order = () =>
        JSON.parse(
          String(agent.received.findLast((one) => one.taskOrder?.task)?.taskOrder?.task?.payload ?? '{}'),
        );
      await until(stage, () => order().stage === stage);
      await before?.();
      t.equal(bodyOf(agent), 'one', `no manifest before the end of ${stage}`);
      agent.sendReport({ tasks: { kinds: ['upgrade'], id: order().id, stage, state: 'done' } });
    };
    await finish('prepare');
    await finish('work', () => runAs(agent, version));
    t.equal(bodyOf(a), 'one', 'nor for an upgraded agent, because a failure would take it back');
    await finish('check');
  }
  await until('the end of the run', async () => (await parts.maintenance.get())?.status === 'succeeded');
  await until('both nodes', async () =>
    (await rollout(2)).nodes.every(({ status }) => status === 'succeeded'),
  );
  t.same([a, b].map(bodyOf), ['two', 'two']);
});

t.test('a paused rollout stays paused while its remaining agents are outdated', async (t) => {
  const { controller, a, b, rollout, says, request, runAs } = await cluster(t);
  a.behavior = 'hold';
  await apply(controller, specOf('two'));
  await until('the offer', () => bodyOf(a) === 'two');
  await request('pause', 2);
  await runAs(b, old);
  a.finish(a.report.convergingHash ?? '', 2);
  await until('a to finish', async () => (await rollout(2)).nodes[0]?.status === 'succeeded');
  await says(2, 'until its agent is upgraded');
  await runAs(b, version);
  t.match([await rollout(2), bodyOf(b)], [{ status: 'paused' }, 'one']);
  await request('resume', 2);
  await ended(controller, 2);
  t.equal(bodyOf(b), 'two');
});

t.test('an aborted canary with an outdated agent is restored after its upgrade', async (t) => {
  const { controller, a, b, rollout, says, request, runAs } = await cluster(t);
  await apply(controller, specOf('two', 'rollout: {strategy: canary}'));
  await awaitsPromotion(controller, 2);
  for (const agent of [a, b]) await runAs(agent, old);
  t.equal((await rollout(2)).status, 'awaiting-promotion');
  await request('abort', 2);
  await ended(controller, 2);
  await says(2, 'a keeps its current configuration until its agent is upgraded');
  await runAs(a, version);
  await until('the rollback', async () => (await rollout(2)).nodes[0]?.status === 'undone');
  t.same([a, b].map(bodyOf), ['one', 'one']);
});

t.test('an offer that an outdated agent never got fails at once', async (t) => {
  const { controller, a, rollout, runAs } = await cluster(t);
  const { report } = a;
  a.behavior = 'hold';
  await apply(controller, specOf('two'));
  await until('the offer', () => bodyOf(a) === 'two');
  a.report = report;
  await runAs(a, old);
  await ended(controller, 2);
  t.match((await rollout(2)).nodes[0]?.failure?.message, 'until the agent is upgraded. Run: shoal upgrade');
});
