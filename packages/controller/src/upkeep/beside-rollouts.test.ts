import type { OperationOutput } from '@shoal/common';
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
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';

/** Resolves when the rollouts have advanced as far as they can. */
function turn(driver: RolloutDriver): Promise<unknown> {
  const done = new Promise((resolve) => driver.onWaiting(resolve));
  driver.wake();
  return done;
}

/** Revision 2 is a waiting canary of `web`. */
async function scene(t: Test, config: Parameters<typeof start>[2] = {}) {
  const controller = await start(t, fixture(t, ['web', 'api']), config);
  const { parts } = controller;
  const all = await agents(t, controller, ['a', 'b']);
  await ended(controller, (await apply(controller, twoServices('w1', 'a1'))).revision);
  await apply(controller, twoServices('w2', 'a1', 'canary'));
  await awaitsPromotion(controller, 2);
  for (const agent of all) agent.sendReport({ tasks: { kinds: ['service', 'upgrade'] } });
  await until('the reports', () => ['a', 'b'].every((name) => parts.nodes.measured(name)?.tasks));
  const restart = (name: string) => parts.serviceControl.control({ name, command: 'restart' }, admin);
  return { ...parts, controller, all, restart };
}

t.test('a waiting canary only holds up its own restart, and reboots', async (t) => {
  const { controller, maintenance, systemUpdates, restart } = await scene(t);
  await ended(controller, (await apply(controller, twoServices('w2', 'a2'))).revision);
  await t.rejects(restart('web'), /while revision 2 is being rolled out/);
  await t.rejects(systemUpdates.start({}, admin), {
    message: /while revision 2 is being rolled out/,
    hint: /waiting for promotion. Finish or abort it/,
  });
  t.doesNotThrow(() => maintenance.checkIdle({ kind: 'upgrade', params: {} }));
  t.has(await restart('api'), { status: 'running' });
  await t.rejects(apply(controller, twoServices('w2', 'a3')), /Restart of api/);
  await ended(controller, (await apply(controller, twoServices('w3', 'a2'))).revision);
  t.has(maintenance.view(), { status: 'running' }, 'web was released beside it');
});

t.test('a promoted canary waits for work on whole hosts, and then continues by itself', async (t) => {
  const { controller, maintenance, driver, rollouts } = await scene(t);
  maintenance.register({ name: 'upgrade', drains: false });
  await maintenance.start({ kind: 'upgrade', title: 'Upgrade', params: {}, timeoutMs: 60_000 }, admin);
  await t.rejects(driver.request({ what: 'abort' }, admin), /Maintenance is in progress/);
  t.match(await driver.request({ what: 'promote' }, admin), {
    message: /^Queued. Maintenance is in progress/,
  });
  await turn(driver);
  t.equal(rollouts.versions.onNode('b', 'web'), 1);
  t.equal(maintenance.blockingRollout({ kind: 'upgrade', params: {} }), undefined, 'the run can finish');
  await maintenance.abort({ now: true });
  await ended(controller, 2);
  t.equal(rollouts.versions.onNode('b', 'web'), 2);
});

t.test('the canary of a whole spec can be undone while another service restarts', async (t) => {
  const { controller, driver, rollouts, restart } = await scene(t);
  await restart('api');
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
