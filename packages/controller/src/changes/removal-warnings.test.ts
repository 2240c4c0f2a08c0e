import t from 'tap';
import { admin, agents, apply, fixture, specOf, start } from '../controller.test.support.js';

t.test('removing a node that the spec names gives a warning, and the next change explains it', async (t) => {
  const controller = await start(t, fixture(t));
  const { planner, nodeChanges } = controller.parts;
  await agents(t, controller, ['a', 'b']);
  t.same(await planner.removalWarnings('a'), [], 'there is no spec yet');
  const spec = specOf('one', '    perNode: {a: {body: x}}\nrollout: {order: [default]}').replace(
    'all',
    '[a]',
  );
  await apply(controller, spec);
  t.match(await planner.removalWarnings('a'), ['names a in services.web.nodes, services.web.perNode.']);
  t.same(await planner.removalWarnings('b'), []);
  await nodeChanges.remove('a', admin);
  await t.rejects(apply(controller, spec), {
    message: /node "a" was removed from the cluster; remove it here/,
  });
  t.match(await planner.removalWarnings('b'), [
    'location default, which has no other node, in rollout.order',
  ]);
});
