import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { admin, awaitsPromotion, twoServices } from '../controller.test.support.js';
import { Scene } from './scene.test.support.js';

/** Revision 3 is a waiting canary of `web`, and revision 4 has changed `api`. */
async function withCanary(t: Test): Promise<Scene> {
  const scene = await Scene.create(t);
  await scene.apply(twoServices('w1', 'a1'));
  await scene.parts.specChanges.apply(
    { spec: twoServices('w2', 'a1', 'canary'), file: 'f', reason: '' },
    admin,
  );
  await awaitsPromotion(scene, 3);
  await scene.apply(twoServices('w2', 'a2'));
  return scene;
}

async function restore(scene: Scene): Promise<void> {
  await scene.checkpointed();
  await scene.restore();
  await scene.connect('a', 'b');
  await scene.delivered();
}

const desired = ({ parts }: Scene): string[] =>
  ['a', 'b'].map((node) =>
    parts.nodes
      .definitions(node)
      .map(({ params }) => params['body'])
      .sort()
      .join(),
  );

t.test('a current backup continues a canary behind a later revision', async (t) => {
  const scene = await withCanary(t);
  await scene.checkpointed();
  await scene.backUp();
  await restore(scene);
  t.same([scene.parts.nodes.holds.isHeld, desired(scene)], [false, ['a2,w2', 'a2,w1']]);
  await scene.parts.driver.request({ what: 'promote' }, admin);
  t.equal(await scene.ended(3), 'succeeded');
  await restore(scene);
  t.ok(scene.parts.nodes.holds.isHeld, 'now it is outdated');
  t.has(await scene.parts.recovery.decide('adopt', admin), { rollout: 'none' });
  t.same(desired(scene), ['a2,w2', 'a2,w2']);
});

t.test(
  'rollouts that a backup lacks become one paused rollout, whose undo keeps later releases',
  async (t) => {
    const scene = await withCanary(t);
    await restore(scene);
    t.same(await scene.parts.recovery.decide('adopt', admin), { revision: 5, rollout: 'paused' });
    t.has(scene.parts.rollouts.versions, { latest: 5, lastSuccess: 4 });
    t.equal(scene.parts.targets.get('b')?.suspended?.good, 4);
    await scene.delivered();
    t.same(scene.agent('b').offers, []);
    await scene.parts.driver.request({ what: 'resume' }, admin);
    t.equal(await scene.ended(5), 'succeeded');
    t.same(desired(scene), ['a2,w2', 'a2,w2']);
  },
);

for (const [choice, expected] of [
  ['adopt', ['a2,w2', 'a2,w1']],
  ['apply', ['one', 'one']],
] as const)
  t.test(`"${choice}" deals with services that run different revisions`, async (t) => {
    const scene = await withCanary(t);
    await scene.parts.driver.request({ what: 'abort', keep: true }, admin);
    await until('the corrected spec', () => scene.parts.rollouts.versions.lastSuccess === 5);
    await restore(scene);
    await scene.ended((await scene.parts.recovery.decide(choice, admin)).revision);
    t.same(desired(scene), expected);
  });
