import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { numberKey } from '../base/store/json.js';
import type { RunningController } from '../controller.js';
import { admin, agents, apply, ended, fixture, specOf, start } from '../controller.test.support.js';
import { startControllers } from '../controllers.test.support.js';
import type { CoreModules } from '../leader-core.js';

const config = { retention: { revisions: { count: 10 } } };
const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, i) => first + i);
const stateOf = ({ parts }: RunningController) => parts as unknown as CoreModules;
const specAt = (revision: number) =>
  specOf('{secret: key}', `  other: {blueprint: web, nodes: [], params: {body: v${revision}}}\n`);

/** Node `a` follows all revisions, and `b` is offline since the first. */
async function commitRevisions(t: Test, controller: RunningController, last: number): Promise<void> {
  const [, b] = await agents(t, controller, ['a', 'b']);
  for (const revision of range(1, last)) {
    await controller.parts.secrets.set('key', `the value of ${revision}`, admin);
    // This commit removes revision 3, if there is a retention. Such an event isn't written yet.
    if (revision === 13) {
      const { stepEvents } = stateOf(controller);
      for (const event of await stepEvents.list(3)) stepEvents.append(event);
    }
    await apply(controller, specAt(revision));
    await controller.parts.secrets.list();
    await until('a runs it', () => controller.parts.nodes.view('a').running?.revision === revision);
    if (revision > 1) continue;
    await ended(controller, 1);
    b?.close();
    await until('b is offline', () => !controller.parts.nodes.view('b').connected);
  }
}

const removed = ({ parts }: RunningController, revision: number) =>
  until(`revision ${revision} is removed`, async () => {
    const stored = (await parts.revisions.list(100)).map(({ number }) => number);
    // The store shows a transaction just before its writer continues.
    const used = (await parts.secrets.list()).flatMap(({ revisions }) => revisions);
    return ![...stored, ...used].includes(revision);
  });

async function checkRemoved(t: Test, controller: RunningController): Promise<void> {
  const { revisions, rollouts, specChanges, secrets, planner } = controller.parts;
  await removed(controller, 3);
  const kept = [1, ...range(4, 13)];
  t.same((await revisions.list(100)).map(({ number }) => number).reverse(), kept);
  t.same((await secrets.list())[0]?.revisions, kept);
  const refusal = { reason: 'revision-removed', message: /^Revision 3 was removed by retention.revisions/ };
  await t.rejects(revisions.get(3), refusal);
  await t.rejects(revisions.diff(undefined, 4), refusal);
  await t.rejects(rollouts.get(3), refusal);
  await t.rejects(specChanges.restore({ revision: 3 }, admin), refusal);
  await t.rejects(revisions.get(99), { message: 'There is no revision 99' });
  const plan = await planner.plan(
    { spec: specAt(5), file: 'x.yaml', onNodes: false },
    { ...admin, name: 'bo' },
  );
  t.match(plan.losses, [{ text: /changed in revision 6/ }]);
  const left: string[] = [];
  await stateOf(controller).stepEvents.flush();
  for await (const { key } of stateOf(controller).store.snapshot())
    if (/^(revisions|rollout|secret-uses)/.test(key) && key.includes(numberKey(3))) left.push(key);
  t.same(left, [], 'a backup has no part of it');
}

t.test('without a retention, old revisions leave the memory but stay in the store', async (t) => {
  const controller = await start(t, fixture(t));
  await commitRevisions(t, controller, 24);
  const inMemory = range(1, 24).filter((revision) => stateOf(controller).manifests.spec(revision));
  t.ok(inMemory.length < 22 && !inMemory.includes(2), `${inMemory}`);
  t.ok(inMemory.includes(1), 'b runs it');
  t.match(await controller.parts.specChanges.restore({ revision: 2, oldSecrets: true }, admin), {
    revision: 25,
  });
});

t.test('retention removes old revisions, except what an offline node runs', async (t) => {
  const directory = fixture(t);
  const first = await start(t, directory, config);
  await commitRevisions(t, first, 13);
  await checkRemoved(t, first);
  t.match(await first.parts.auditKeeper.verify(), { problems: { length: 0 } });
  await first.stop();

  const second = await start(t, directory, config);
  await checkRemoved(t, second);
  t.match(await second.parts.specChanges.restore({ revision: 1, oldSecrets: true }, admin), { revision: 14 });
});

t.test('on etcd, the next leader continues after a removal', { skip: needs('etcd') }, async (t) => {
  const controllers = await startControllers(t, { count: 2, config });
  const first = await controllers.leader();
  await commitRevisions(t, first, 13);
  await removed(first, 3);
  const second = await controllers.changeLeader();
  await checkRemoved(t, second);
  await apply(second, specAt(14));
  await t.resolves(removed(second, 4));
});
