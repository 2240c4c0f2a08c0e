import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { admin, awaitsPromotion, ended, twoServices } from '../../controller.test.support.js';
import { enroll, FakeAgent } from '../../serve/link/fake-agent.test.support.js';
import { call, following, settled } from './git.test.support.js';

const skip = needs('git');

/** Two nodes run revision 1. */
async function scene(t: Test) {
  const { controller, work, agent } = await following(t, { 'cluster.yaml': twoServices('w1', 'a1') });
  const { grpc } = controller.addresses;
  const { token } = await controller.parts.tokens.create({ ttlMs: 60_000, uses: 1, createdBy: 'ann' });
  const second = new FakeAgent(grpc, await enroll(grpc, token, 'n2'));
  t.teardown(() => second.close());
  await second.connect();
  await until('its manifest', () => controller.parts.nodes.measured('n2')?.runningRevision === 1);
  const push = (...spec: Parameters<typeof twoServices>) => {
    work.commit(spec.join(), { 'cluster.yaml': twoServices(...spec) });
    return call(controller, 'git.sync', {});
  };
  const running = () =>
    [agent, second].map(({ offers }) =>
      offers
        .at(-1)
        ?.services.map(({ params }) => params['body'])
        .sort()
        .join(),
    );
  return { ...controller.parts, controller, push, running };
}

/** Revision 2 is a waiting canary of `web`, and revision 3 has changed `api`. */
async function withCanary(t: Test) {
  const made = await scene(t);
  await made.push('w2', 'a1', 'canary');
  await awaitsPromotion(made.controller, 2);
  await made.push('w2', 'a2');
  await ended(made.controller, 3);
  return made;
}

t.test("a commit passes another service's canary, and runs once both have succeeded", { skip }, async (t) => {
  const { controller, driver, gitSource, push, running } = await withCanary(t);
  t.same(running(), ['a2,w2', 'a2,w1']);
  t.has(await gitSource.sync(), { running: { revision: 1 }, rollingOut: { revision: 2 }, waiting: null });
  t.has(await push('w3', 'a2'), { waiting: { reason: 'busy' } });
  await push('w2', 'a2');
  await driver.request({ what: 'promote' }, admin);
  t.has(await settled(controller), { running: { revision: 3 }, waiting: null });
});

t.test(
  "a change that is undone behind a later commit is reported, and doesn't return",
  { skip },
  async (t) => {
    const { controller, driver, rollouts, push, running } = await withCanary(t);
    await driver.request({ what: 'abort' }, admin);
    await until('the corrected spec', () => rollouts.head.latest === 4);
    t.match(await settled(controller), {
      paused: null,
      running: { revision: 1 },
      waiting: { text: /^Revision 2 was aborted/ },
    });
    t.has(await push('w2', 'a3'), { waiting: { reason: 'failed' } });
    t.same(running(), ['a2,w1', 'a2,w1']);
    await push('w1', 'a3');
    t.has(await settled(controller), { running: { revision: 5 }, waiting: null });
    t.same(running(), ['a3,w1', 'a3,w1']);
  },
);

t.test("a commit leaves another service's watch running", { skip }, async (t) => {
  const { controller, rollouts, push } = await scene(t);
  for (const api of ['a1', 'a2']) {
    await push('w2', api);
    await settled(controller);
  }
  t.equal(rollouts.find(2)?.watch?.status, 'watching');
  t.has(await settled(controller), { running: { revision: 3 } });
});

t.test('a refused release stays as it is while other commits are applied', { skip }, async (t) => {
  const { controller, driver, rollouts, queue, push, running } = await scene(t);
  await push('w2', 'a1', 'canary');
  await awaitsPromotion(controller, 2);
  await driver.request({ what: 'abort', keep: true }, admin);
  await ended(controller, 2);
  await queue.run(async () => {
    for (const state of rollouts.current)
      await rollouts.put({ state: { ...state, migrated: ['web'] }, targets: [] });
  });
  for (const api of ['a2', 'a3']) {
    await push('w2', api);
    t.has(await settled(controller), {
      paused: null,
      running: { revision: 1 },
      waiting: { reason: 'failed' },
    });
    t.same(running(), [`${api},w2`, `${api},w1`]);
  }
  await push('w3', 'a3');
  t.has(await settled(controller), { waiting: null });
  t.same(running(), ['a3,w3', 'a3,w3']);
});
