import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { diskSpace, type HostTask } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { tinyDisk } from '@shoal/common/testing/tiny-disk';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { unconfirmedError } from '../../base/roster/leadership.js';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { startController } from '../../controller.js';
import {
  admin,
  agents,
  apply,
  ended,
  fixture,
  options,
  specOf,
  start,
} from '../../controller.test.support.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { withStore } from '../../recovery/backup/store-copies.js';
import { FakeAgent } from '../../serve/link/fake-agent.test.support.js';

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
async function scene(t: Test, config = {}) {
  const directory = fixture(t);
  const controller = await start(t, directory, config);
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

t.test('a load balancer is updated only if an outer one can take its clients', async (t) => {
  const controller = await start(t, fixture(t));
  const pair = await agents(t, controller, ['a', 'b']);
  const web = 'web: { blueprint: nginx, nodes: all }';
  const lb = 'lb: { blueprint: nginx-lb, nodes: all, params: { service: web, port: 80, listenPort: 8080 } }';
  await apply(controller, specOf('one').replace(/services:.*/s, `services: { ${web}, ${lb} }`));
  await ended(controller, 1);
  const { nodes, systemUpdates } = controller.parts;
  const status = { service: 'lb', process: 'running', health: 'healthy' };
  for (const [index, agent] of pair.entries()) {
    const services = [index === 0 ? status : { ...status, outerDrainMs: 30_000 }];
    agent.sendReport({ tasks: { kinds }, updates: { security: 2 }, services });
  }
  await until('the reports', () => ['a', 'b'].every((name) => nodes.view(name).updates !== undefined));
  t.equal(nodes.view('b').services[0]?.outerDrainMs, 30_000);
  await systemUpdates.start({}, admin);
  await reaches(pair[1] as FakeAgent, 'prepare');
  const run = await controller.parts.maintenance.get();
  t.match(run?.nodes[0], { node: 'a', status: 'skipped', message: /^clients reach lb directly/ });
});

t.test('a host is changed by one run or rollout at a time', async (t) => {
  const { controller, agent, systemUpdates, maintenance, startWork } = await scene(t);
  t.equal(await refusal(systemUpdates.start({ nodes: ['b'] }, admin)), 'node-unknown');
  t.equal(await refusal(maintenance.abort({})), 'maintenance-none');
  await startWork();
  t.equal(await refusal(systemUpdates.start({}, admin)), 'maintenance-in-progress');
  t.equal(await refusal(systemUpdates.check(['a'])), 'maintenance-in-progress');
  agent.behavior = 'hold';
  await apply(controller, specOf('two'));
  t.match(await controller.parts.rollouts.get(2), { message: /^Queued until maintenance run 1/ });
  await maintenance.abort({ now: true });
  await reaches(agent, undefined);
  t.match(await systemUpdates.start({}, admin), { waits: /^Waiting for the rollout of revision 2/ });
});

t.test('a hold ends the run, and refuses new ones', async (t) => {
  const { nodes, status, systemUpdates, maintenance, startWork } = await scene(t);
  await startWork();
  for (const notice of (await status.view()).notices ?? [])
    (nodes as Nodes).holds.set({ notice, allows: [] });
  await until('the abort', async () => (await maintenance.get())?.status === 'aborted');
  t.equal(await refusal(systemUpdates.start({}, admin)), 'controller-on-hold');
});

t.test("a run waits while the leader can't renew its lease, and then continues", async (t) => {
  const { agent, nodes, status, maintenance, startWork } = await scene(t);
  await startWork();
  const { holds } = nodes as Nodes;
  const { notices } = await status.view();
  for (const notice of notices) holds.set({ notice, allows: [], pause: unconfirmedError() });
  await finish(agent, 'work');
  await until('the report', () => (nodes as Nodes).measured('a')?.tasks?.stage === 'work');
  t.match(await maintenance.get(), { status: 'running' });
  for (const { code } of notices) holds.release(code);
  await finish(agent, 'check');
  await until('its end', async () => (await maintenance.get())?.status === 'succeeded');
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

t.test('a run from a backup neither continues nor drains its hosts', async (t) => {
  const { directory, controller, startWork } = await scene(t);
  await startWork();
  await controller.stop();
  const writes = [putJson(keys.restored, { at: 1, by: 'ann', backupAt: 1 })];
  await withStore(join(directory, 'data'), (store) => store.transact({ writes }));
  const { maintenance, nodes } = (await start(t, directory)).parts;
  await until('its end', async () => (await maintenance.get())?.endedAt !== null);
  t.match(await maintenance.get(), { status: 'aborted', cause: /restored/ });
  t.same(nodes.view('a').drainAsked, []);
});

t.test("runs and rollouts wait while the controller's disk is full", { skip: needs('mount') }, async (t) => {
  const disk = tinyDisk(24 * 1024);
  const { controller, agent, maintenance, rollouts, nodes, startWork } = await scene(t, {
    dataDir: join(disk, 'data'),
  });
  const filler = join(disk, 'filler');
  // Too little for a new write, but enough for one that has begun.
  const fill = () => writeFileSync(filler, Buffer.alloc((diskSpace(disk)?.freeBytes ?? 0) - 512 * 1024));
  await startWork();
  fill();
  await finish(agent, 'work');
  await nodes.ask('a').members();
  t.equal(await refusal(maintenance.abort({})), 'controller-disk-full');
  t.equal(taskOf(agent)?.stage, 'work');
  rmSync(filler);
  await finish(agent, 'check');
  await reaches(agent, undefined);
  t.match(await maintenance.get(), { status: 'succeeded' });
  t.same(drainOf(agent), []);

  agent.behavior = 'hold';
  await apply(controller, specOf('two'));
  await until('the offer', () => agent.report.state === 'CONVERGING');
  fill();
  agent.finish(agent.report.convergingHash ?? '', 2);
  await nodes.ask('a').members();
  t.equal((await rollouts.get(2)).endedAt, null);
  rmSync(filler);
  await ended(controller, 2);
  t.match(await rollouts.get(2), { status: 'succeeded' });
});
