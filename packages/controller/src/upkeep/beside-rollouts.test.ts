import type { HostTask, OperationOutput } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import {
  admin,
  agents,
  apply,
  awaitsPromotion,
  blueprint,
  ended,
  fixture,
  specOf,
  start,
  twoServices,
} from '../controller.test.support.js';
import type { RolloutDriver } from '../fleet/rollout/driver.js';
import { FakeAgent } from '../serve/link/fake-agent.test.support.js';

/** Resolves when the rollouts have advanced as far as they can. */
function turn(driver: RolloutDriver): Promise<unknown> {
  const done = new Promise((resolve) => driver.onWaiting(resolve));
  driver.wake();
  return done;
}

const kinds = ['service', 'system-update', 'upgrade'];

/** The tasks that a node has now. */
function tasksOf({ received }: FakeAgent): HostTask[] {
  const { task, others = [] } = received.findLast(({ taskOrder }) => taskOrder !== null)?.taskOrder ?? {};
  return [task ?? [], others].flat().map(({ payload }) => JSON.parse(payload.toString()));
}

const taskOf = (agent: FakeAgent, run: number) => tasksOf(agent).find(({ id }) => id.startsWith(`${run}-`));
const reaches = (agent: FakeAgent, run: number, stage: string) =>
  until(`stage ${stage} of run ${run}`, () => taskOf(agent, run)?.stage === stage);

/** Ends these stages of a node's task in a run, each as it arrives. */
async function answer(agent: FakeAgent, run: number, stages: string, state = 'done'): Promise<void> {
  for (const stage of stages.split(' ')) {
    await reaches(agent, run, stage);
    const progress = tasksOf(agent).map((task) => ({
      id: task.id,
      stage: task.stage,
      state: task.id === taskOf(agent, run)?.id ? state : 'running',
    }));
    agent.sendReport({ tasks: { kinds, ...progress[0], others: progress.slice(1) } });
  }
  const last = taskOf(agent, run)?.stage;
  await until('the next stage', () => taskOf(agent, run)?.stage !== last);
}

const pass = (agent: FakeAgent, run: number) => answer(agent, run, 'prepare work check');

/** `web`, `api`, and `shop`, which needs `web`, run on a and b. `blog` runs on c. */
async function cluster(t: Test) {
  const directory = fixture(t, ['web', 'api', 'shop', 'blog', 'wiki', 'mail']);
  const controller = await start(t, directory);
  const { parts } = controller;
  const [a, b, c] = (await agents(t, controller, ['a', 'b', 'c'])) as [FakeAgent, FakeAgent, FakeAgent];
  const onBoth = (blueprint: string, more = {}) => ({ blueprint, nodes: ['a', 'b'], ...more });
  const services: Record<string, object> = {
    web: onBoth('web'),
    api: onBoth('api'),
    shop: onBoth('shop', { needs: ['web'] }),
    blog: { blueprint: 'blog', nodes: ['c'] },
  };
  const release = async (name: string, body: string, more = {}, rollout = {}) => {
    services[name] = { ...onBoth(name), ...services[name], params: { body }, ...more };
    const spec = { cluster: 'shoal', rollout: { watch: '0s', ...rollout }, services };
    return (await apply(controller, JSON.stringify(spec))).revision;
  };
  await ended(controller, await release('web', 'one'));
  for (const agent of [a, b, c]) agent.sendReport({ tasks: { kinds } });
  await until('the reports', () => ['a', 'b', 'c'].every((name) => parts.nodes.measured(name)?.tasks));
  const control = (name: string, command: 'restart' | 'stop' | 'start' = 'restart') =>
    parts.serviceControl.control({ name, command }, admin);
  const update = (...nodes: string[]) => parts.systemUpdates.start({ nodes, allowDowntime: true }, admin);
  const statusOf = async (run: number) => (await parts.maintenance.get(run))?.status;
  return { ...parts, directory, controller, a, b, c, release, control, update, statusOf };
}

t.test(
  'a restart that hangs holds up neither the restart nor the release of an unrelated service',
  async (t) => {
    const { controller, maintenance, a, b, control, release, statusOf } = await cluster(t);
    await control('web');
    await answer(a, 1, 'prepare');
    // A busy node is offered its manifest again, and finishing that would end the hang.
    a.behavior = 'hold';
    a.sendReport({ state: 'CONVERGING' });
    await until('the offer', () => a.report.convergingHash);
    await until('its report', () => controller.parts.nodes.view('a').status === 'converging');
    t.notOk((await control('api')).waits);
    await pass(a, 2);
    await pass(b, 2);
    a.behavior = 'converge';
    a.finish(a.report.convergingHash ?? '', 1);
    await ended(controller, await release('api', 'two'));
    t.same([await statusOf(1), await statusOf(2)], ['running', 'succeeded']);
    t.equal((await maintenance.get())?.id, 1, 'the one in progress is shown');
    await answer(a, 1, 'work check');
    await pass(b, 1);
    t.equal(await statusOf(1), 'succeeded');
  },
);

t.test(
  'commands for the same or a related service keep their order, and say what they wait for',
  async (t) => {
    const { maintenance, a, b, control } = await cluster(t);
    await control('web', 'stop');
    t.equal(
      (await control('web', 'start')).waits,
      'Waiting for maintenance run 1 (Stop of web), because both affect web',
    );
    t.match((await control('shop')).waits, 'because one affects a service that the other needs');
    t.match(maintenance.notices()[1]?.text, 'Waiting for maintenance run 1');
    for (const run of [1, 2, 3])
      for (const agent of [a, b]) {
        await reaches(agent, run, 'prepare');
        t.equal([a, b].flatMap(tasksOf).length, 1);
        await pass(agent, run);
      }
  },
);

t.test('a node restarts at most four services at once', async (t) => {
  const { controller, maintenance, a, control, release } = await cluster(t);
  for (const name of ['wiki', 'mail']) await ended(controller, await release(name, 'one'));
  await ended(controller, await release('shop', 'one', { needs: [] }));
  for (const name of ['web', 'api', 'shop', 'wiki']) await answer(a, (await control(name)).id, 'prepare');
  t.match((await control('mail')).waits, 'because a is busy with 4 other services');
  await maintenance.abort({ id: 2, now: true });
  await reaches(a, 5, 'prepare');
});

t.test('a release waits for the node that a restart is changing, and then goes first', async (t) => {
  const { controller, maintenance, rollouts, driver, a, b, control, release } = await cluster(t);
  await control('web');
  await answer(a, 1, 'prepare');
  const offers = a.offers.length;
  const revision = await release('shop', 'two');
  await turn(driver);
  t.match(
    (await rollouts.get(revision)).message,
    /^Queued until maintenance run 1 \(Restart of web\) is done with a/,
  );
  t.equal(a.offers.length, offers);
  a.behavior = 'hold';
  await answer(a, 1, 'work check');
  await until('the offer', () => a.report.convergingHash);
  t.match(await maintenance.get(1), { waits: `Waiting for the rollout of revision ${revision}` });
  t.same(tasksOf(b), []);
  a.finish(a.report.convergingHash ?? '', revision);
  await ended(controller, revision);
  await pass(b, 1);
});

const stopped = { service: 'web', process: 'stopped', health: 'unknown', stopped: true };
const serving = { service: 'web', process: 'running', health: 'healthy' };

/** Releases `web`, and resolves when the rollout waits because that instance is down on a. */
async function stall({ a, nodes, rollouts, release }: Awaited<ReturnType<typeof cluster>>, down: object) {
  a.sendReport({ services: [down] });
  await until('its report', () => nodes.view('a').services.length > 0);
  const revision = await release('web', 'two', {}, { maxUnavailable: 1 });
  await until('the wait', () => rollouts.find(revision)?.waits.includes('maxUnavailable'));
  return revision;
}

for (const [command, down] of [
  ['start', stopped],
  ['restart', { ...serving, health: 'unhealthy' }],
] as const)
  t.test(`a ${command} brings back the instance that a rollout waits for`, async (t) => {
    const all = await cluster(t);
    const { controller, a, b, control, statusOf } = all;
    const revision = await stall(all, down);
    t.match((await control('shop')).waits, 'Waiting for the rollout', 'an earlier command waits');
    await control('web', command);
    await answer(a, 2, 'prepare');
    t.same(tasksOf(b), []);
    a.sendReport({ services: [serving] });
    await until('its turn is awaited', () => all.rollouts.find(revision)?.waits.startsWith('Queued until'));
    await answer(a, 2, 'work check');
    await ended(controller, revision);
    for (const agent of [a, b]) await pass(agent, 1);
    await pass(b, 2);
    t.equal(await statusOf(2), 'succeeded');
  });

t.test('an undo is accepted during the restart of its service, and passes it', async (t) => {
  const { controller, operations, a, control, release, statusOf } = await cluster(t);
  await ended(controller, await release('web', 'two'));
  await control('web');
  await answer(a, 1, 'prepare');
  await operations().call('release.restore', { service: 'web' }, admin, new AbortController().signal);
  await answer(a, 1, 'work');
  await ended(controller, 3);
  t.equal(await statusOf(1), 'running');
});

t.test('a system update passes over the hosts of a rollout, and comes back to them', async (t) => {
  const { controller, maintenance, a, b, c, release, update, statusOf } = await cluster(t);
  a.behavior = 'hold';
  const revision = await release('web', 'two');
  await until('the offer', () => a.report.convergingHash);
  await update('a', 'b', 'c');
  await pass(c, 1);
  const waiting = {
    status: 'pending',
    message: 'waiting for the rollout of revision 2, because both affect web',
  };
  t.match((await maintenance.get())?.nodes, [waiting, waiting, { node: 'c', status: 'done' }]);
  a.finish(a.report.convergingHash ?? '', revision);
  await ended(controller, revision);
  await pass(a, 1);
  await pass(b, 1);
  t.equal(await statusOf(1), 'succeeded');
});

t.test('a host that is being updated only holds up the work that affects it', async (t) => {
  const { controller, rollouts, driver, c, control, release, update } = await cluster(t);
  await update('c');
  await answer(c, 1, 'prepare');
  await ended(controller, await release('web', 'two'));
  t.notOk((await control('api')).waits);
  const added = await release('wiki', 'one', { nodes: ['c'] });
  await turn(driver);
  t.match((await rollouts.get(added)).message, 'is done with c, because both may change c');
  t.match((await control('blog')).waits, 'maintenance run 1 (Security updates), because both affect blog');
  await answer(c, 1, 'work check');
  await ended(controller, added);
  await pass(c, 3);
});

t.test('two updates run side by side, but never take down two instances of a service', async (t) => {
  const { maintenance, nodes, a, b, c, update } = await cluster(t);
  const drained = () => nodes.views().flatMap(({ name, drainAsked }) => (drainAsked.length > 0 ? name : []));
  for (const name of ['a', 'b', 'c']) await update(name);
  await reaches(b, 2, 'prepare');
  await answer(a, 1, 'prepare');
  await answer(c, 3, 'prepare');
  await until('b to give way', () => tasksOf(b).length === 0);
  t.match((await maintenance.get(2))?.waits, 'Waiting for maintenance run 1');
  t.same(drained(), ['a', 'c']);
  await answer(a, 1, 'work check');
  await answer(b, 2, 'prepare');
  t.same(drained(), ['b', 'c']);
});

t.test('several runs survive a restart of the controller, with their order and their failures', async (t) => {
  const { directory, controller, a, c, control } = await cluster(t);
  for (const name of ['blog', 'web', 'api', 'web']) await control(name);
  await answer(a, 2, 'prepare');
  await answer(a, 3, 'prepare');
  await answer(c, 1, 'prepare', 'failed');
  await controller.stop();
  const { addresses, parts } = await start(t, directory);
  const again = new FakeAgent(addresses.grpc, a.identity);
  t.teardown(() => again.close());
  again.report = { ...a.report, tasks: { kinds } };
  await again.connect();
  await reaches(again, 3, 'work');
  t.same(tasksOf(again), tasksOf(a));
  t.match(parts.maintenance.current(), [{ status: 'failed' }, { id: 2 }, { id: 3 }, { waits: 'run 2' }]);
  t.equal(parts.maintenance.notices()[0]?.code, 'maintenance-failed');
});

t.test("an abort must name its run, unless only one is the caller's", async (t) => {
  const { operations, maintenance, control } = await cluster(t);
  const abort = (input: object, actor = admin) =>
    operations().call('maintenance.abort', { now: true, ...input }, actor, new AbortController().signal);
  const wim = { ...admin, role: 'operator', scope: { services: ['api'] } } as const;
  for (const name of ['web', 'api', 'web']) await control(name);
  await t.rejects(abort({}), {
    reason: 'maintenance-ambiguous',
    message: '1 (Restart of web), 2 (Restart of api)',
  });
  await t.rejects(abort({ id: 1 }, wim), { code: 'permission_denied' });
  t.match(await abort({}, wim), { id: 2, status: 'aborted' });
  await t.rejects(abort({ id: 2 }), /run 2 isn't in progress/);
  await abort({ id: 3, now: false });
  await until('the queued one to end', async () => (await maintenance.get(3))?.status === 'aborted');
  t.match(await abort({}), { id: 1 });
});

/** Revision 2 is a waiting canary of `web`. */
async function scene(t: Test, config: Parameters<typeof start>[2] = {}) {
  const controller = await start(t, fixture(t, ['web', 'api']), config);
  const { parts } = controller;
  const all = await agents(t, controller, ['a', 'b']);
  await ended(controller, (await apply(controller, twoServices('w1', 'a1'))).revision);
  await apply(controller, twoServices('w2', 'a1', 'canary'));
  await awaitsPromotion(controller, 2);
  for (const agent of all) agent.sendReport({ tasks: { kinds } });
  await until('the reports', () => ['a', 'b'].every((name) => parts.nodes.measured(name)?.tasks));
  const restart = (name: string) => parts.serviceControl.control({ name, command: 'restart' }, admin);
  return { ...parts, controller, all, restart };
}

t.test('a waiting canary only holds up its own restart, and reboots', async (t) => {
  const { controller, maintenance, systemUpdates, restart, all } = await scene(t);
  await ended(controller, (await apply(controller, twoServices('w2', 'a2'))).revision);
  t.doesNotThrow(() => maintenance.checkIdle(), 'an upgrade is possible');
  const waits = 'Waiting for the rollout of revision 2, because it changes web, and awaits its promotion';
  t.match(await restart('web'), { waits });
  t.match(await systemUpdates.start({}, admin), { waits });
  t.notOk((await restart('api')).waits);
  await ended(controller, (await apply(controller, twoServices('w3', 'a2'))).revision);
  await reaches(all[0] as FakeAgent, 1, 'prepare');
});

t.test('a promoted canary waits for an upgrade, and then continues by itself', async (t) => {
  const { controller, maintenance, driver, rollouts } = await scene(t);
  maintenance.register({ name: 'upgrade', drains: false });
  await maintenance.start({ kind: 'upgrade', title: 'Upgrade', params: {}, timeoutMs: 60_000 }, admin);
  t.match(await driver.request({ what: 'promote' }, admin), {
    message: /^Queued behind maintenance run 1 \(Upgrade\)/,
  });
  await turn(driver);
  t.equal(rollouts.versions.onNode('b', 'web'), 1);
  t.notOk(
    (await maintenance.get())?.nodes.some(({ message }) => message),
    'the run can finish',
  );
  await maintenance.abort({ now: true });
  await ended(controller, 2);
  t.equal(rollouts.versions.onNode('b', 'web'), 2);
});

t.test('a canary can be undone during any maintenance', async (t) => {
  const { controller, driver, rollouts, maintenance } = await scene(t);
  await maintenance.start({ kind: 'upgrade', title: 'Upgrade', params: {}, timeoutMs: 60_000 }, admin);
  await driver.request({ what: 'abort' }, admin);
  await ended(controller, 2);
  t.has(rollouts.find(2), { status: 'aborted', undone: true });
});

for (const requests of [['promote'], ['promote', 'pause', 'resume']] as const)
  t.test(`after "${requests.at(-1)}", a rollout waits for apply.parallelRollouts`, async (t) => {
    const { controller, driver, rollouts, all } = await scene(t, { apply: { parallelRollouts: 1 } });
    const [a, b] = all as [FakeAgent, FakeAgent];
    a.behavior = 'hold';
    await apply(controller, twoServices('w2', 'a2'));
    await until('its first offer', () => a.report.convergingHash);
    for (const what of requests) await driver.request({ what, revision: 2 }, admin);
    await turn(driver);
    t.equal(
      (await rollouts.get(2)).message,
      'Queued behind revision 3, because apply.parallelRollouts is 1.',
    );
    t.equal(b.offers.length, 1);
    a.finish(a.report.convergingHash ?? '', 3);
    await ended(controller, 2);
    t.match([rollouts.find(2)?.status, (await rollouts.get(3)).status], ['succeeded', 'succeeded']);
  });

t.test('the timeline reports the end of a rollout that a later one has passed', async (t) => {
  const { controller, driver, operations } = await scene(t);
  const hasEnded = async (revision: number) => {
    const answer = await operations().call('event.list', {}, admin, new AbortController().signal);
    const { events } = answer as OperationOutput<'event.list'>;
    return events.some(({ kind, link }) => kind === 'rollout-ended' && link === `/rollouts/${revision}`);
  };
  await apply(controller, twoServices('w2', 'a2'));
  await until('the end of revision 3', () => hasEnded(3));
  t.notOk(await hasEnded(2));
  await driver.request({ what: 'promote' }, admin);
  await until('the end of revision 2', () => hasEnded(2));
});

t.test('a purge waits for the rollouts that could bring its service back', async (t) => {
  const { controller, servicePurge } = await scene(t);
  await apply(controller, specOf('w2', 'rollout: { strategy: canary }'));
  await awaitsPromotion(controller, 3);
  await t.rejects(servicePurge.list({ name: 'api', nodes: [] }), /Revision 3 is being rolled out/);
  await t.resolves(servicePurge.list({ name: 'old', nodes: [] }));
});

t.test('a service whose removal was rolled back can be restarted, and not purged', async (t) => {
  const { controller, driver, rollouts, servicePurge, a, control } = await cluster(t);
  a.behavior = 'hold';
  const services = { web: { blueprint: 'web', nodes: ['a', 'b'], params: { body: 'one' } } };
  const spec = JSON.stringify({ cluster: 'shoal', services });
  const { revision } = await controller.parts.specChanges.apply(
    { spec, file: 'cluster.yaml', reason: '', confirmed: true },
    admin,
  );
  await until('the offer', () => a.report.convergingHash);
  a.behavior = 'converge';
  await driver.request({ what: 'abort' }, admin);
  await until('the rollback', () => rollouts.find(revision)?.undone);
  t.match(await control('api'), { nodes: { length: 2 } });
  await t.rejects(servicePurge.list({ name: 'api', nodes: ['a'] }), /The spec still has api on a/);
});

t.test('a secret stays while a failed release uses it, although the newest spec does not', async (t) => {
  const { controller, library, secrets, driver, rollouts } = await scene(t);
  const text = blueprint.replace('name: web', 'name: shop').replace('default: hello', 'secret: true');
  await library.add({ place: 'shop', texts: new Map([['blueprint.yaml', text]]) }, admin);
  await secrets.set('key', 'a secret value', admin);
  const spec = (api: string, strategy?: string) =>
    twoServices('{ secret: key }', api, strategy).replace('blueprint: web', 'blueprint: shop');
  await apply(controller, spec('a1', 'canary'));
  await awaitsPromotion(controller, 3);
  await ended(controller, (await apply(controller, spec('a2'))).revision);
  await driver.request({ what: 'abort', keep: true }, admin);
  await until('the corrected spec', () => rollouts.versions.lastSuccess === 5);
  await t.rejects(secrets.remove('key', false, admin), /used by web in revision 3/);
});
