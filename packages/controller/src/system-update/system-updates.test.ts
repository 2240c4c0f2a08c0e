import type { HostTask } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { startController } from '../controller.js';
import { admin, agents, apply, ended, fixture, options, specOf, start } from '../controller.test.support.js';
import { FakeAgent } from '../link/fake-agent.test.support.js';
import type { Nodes } from '../nodes/nodes.js';

const kinds = ['system-update'];

function taskOf({ received }: FakeAgent): HostTask | undefined {
  const signed = received.findLast(({ taskOrder }) => taskOrder !== null)?.taskOrder?.task;
  return signed == null ? undefined : JSON.parse(signed.payload.toString());
}

const drainOf = ({ received }: FakeAgent) =>
  received.findLast(({ drain }) => drain !== null)?.drain?.services;
const refusal = (request: Promise<unknown>) => request.catch(({ reason }) => reason);
const reaches = (agent: FakeAgent, stage?: string) =>
  until(`stage ${stage}`, () => taskOf(agent)?.stage === stage);

async function finish(agent: FakeAgent, stage: string, state = 'done'): Promise<void> {
  await reaches(agent, stage);
  agent.sendReport({ tasks: { kinds, id: taskOf(agent)?.id ?? '', stage, state, message: 'its result' } });
}

/** A controller with one node that needs updates. */
async function scene(t: Test) {
  const directory = fixture(t);
  const controller = await start(t, directory);
  const [agent] = (await agents(t, controller, ['a'])) as [FakeAgent];
  agent.sendReport({ tasks: { kinds }, updates: { security: 2 } });
  await apply(controller, specOf('one'));
  await ended(controller, 1);
  const startWork = async () => {
    await controller.parts.systemUpdates.start({}, admin);
    await finish(agent, 'prepare');
    await reaches(agent, 'work');
  };
  return { directory, controller, agent, startWork, ...controller.parts };
}

t.test("a run survives a restart, and leaves an operator's drain as it was", async (t) => {
  const { directory, controller, agent, nodeChanges, startWork } = await scene(t);
  await nodeChanges.drain('a', 'web', admin);
  await startWork();
  t.same(drainOf(agent), ['*']);
  await controller.stop();
  const { addresses, parts } = await start(t, directory);
  const again = new FakeAgent(addresses.grpc, agent.identity);
  t.teardown(() => again.close());
  again.report = { ...agent.report, tasks: { kinds }, updates: null };
  t.same((await again.connect()).drain?.services, ['*']);
  await finish(again, 'work');
  await finish(again, 'check');
  await reaches(again, undefined);
  t.same(drainOf(again), ['web']);
  t.match(await parts.maintenance.get(), { status: 'succeeded' });
  t.equal(parts.nodes.view('a').updates?.security, 2, 'the last check is kept');
  await until('its event', async () =>
    (await parts.timeline.list({}, 50)).events.some(
      ({ text }) => text === 'Security updates finished: 1 done',
    ),
  );
});

t.test("a run isn't continued hours later", async (t) => {
  const { directory, controller, startWork } = await scene(t);
  await startWork();
  await controller.stop();
  const later = await startController({ ...options(directory), now: () => Date.now() + 2 * 3_600_000 });
  t.teardown(() => later.stop());
  await until('its end', async () => (await later.parts.maintenance.get())?.endedAt !== null);
  t.match(await later.parts.maintenance.get(), { status: 'aborted', cause: /controller was down/ });
  t.same(later.parts.nodes.view('a').drainAsked, ['*']);
});

t.test('runs and rollouts never overlap', async (t) => {
  const { controller, agent, systemUpdates, maintenance, startWork } = await scene(t);
  t.equal(await refusal(systemUpdates.start({ nodes: ['b'] }, admin)), 'node-unknown');
  t.equal(await refusal(maintenance.abort({})), 'maintenance-none');
  await startWork();
  t.equal(await refusal(systemUpdates.start({}, admin)), 'maintenance-in-progress');
  t.equal(await refusal(apply(controller, specOf('two'))), 'maintenance-in-progress');
  await maintenance.abort({ now: true });
  await reaches(agent, undefined);
  agent.behavior = 'hold';
  await apply(controller, specOf('two'));
  t.equal(await refusal(systemUpdates.start({}, admin)), 'maintenance-blocked');
});

t.test('a hold ends the run, and refuses new ones', async (t) => {
  const { nodes, status, systemUpdates, maintenance, startWork } = await scene(t);
  await startWork();
  for (const notice of (await status.view()).notices ?? [])
    (nodes as Nodes).holds.set({ notice, allows: [] });
  await until('the abort', async () => (await maintenance.get())?.status === 'aborted');
  t.equal(await refusal(systemUpdates.start({}, admin)), 'controller-on-hold');
});

t.test('the status lists pending updates and a failed run', async (t) => {
  const { agent, status, startWork } = await scene(t);
  await startWork();
  await finish(agent, 'work', 'failed');
  await reaches(agent, undefined);
  const warnings = (await status.view()).warnings.join('\n');
  t.match(warnings, 'Security updates failed: 1 failed. a: its result');
  t.match(warnings, 'Security updates are pending on a');
});
