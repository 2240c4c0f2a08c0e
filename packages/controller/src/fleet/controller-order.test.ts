import t from 'tap';
import { admin, agents, apply, ended, fixture, start } from '../controller.test.support.js';

const specOf = (app: string, body: string): string => `cluster: shoal
services:
  db: { blueprint: web, nodes: [edge] }
  ${app}: { blueprint: web, nodes: [web1, web2], needs: [db], params: { body: ${body} } }
  lb: { blueprint: web, nodes: [edge], needs: [${app}], params: { body: ${body} } }
`;

t.test('plan and rollout change an application before its balancer, also beside its database', async (t) => {
  const controller = await start(t, fixture(t));
  const { planner, rollouts } = controller.parts;
  await agents(t, controller, ['edge', 'web1', 'web2']);
  await apply(controller, specOf('app', 'one'));
  await ended(controller, 1);
  for (const spec of [specOf('app', 'two'), specOf('feeds', 'three')]) {
    const plan = await planner.plan({ spec, file: 'cluster.yaml', onNodes: false }, admin);
    t.same(plan.rollout?.batches.flat(), ['web1', 'web2', 'edge']);
    const { revision } = await apply(controller, spec);
    await ended(controller, revision);
    const { nodes } = await rollouts.get(revision);
    t.same(
      nodes.toSorted((a, b) => a.batch - b.batch).map(({ node }) => node),
      ['web1', 'web2', 'edge'],
    );
  }
});
