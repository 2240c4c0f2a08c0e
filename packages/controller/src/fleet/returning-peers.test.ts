import t from 'tap';
import { admin, agents, apply, blueprint, ended, start } from '../controller.test.support.js';

const specOn = (nodes: string) => `cluster: shoal\nservices:\n  db: {blueprint: web, nodes: ${nodes}}\n`;

for (const [what, absence] of [
  ['was removed', 'cluster: shoal\nservices: {}\n'],
  ['had no nodes', specOn('[]')],
] as const) {
  t.test(`a service with peers that ${what} returns first to the nodes with its data`, async (t) => {
    t.teardown(() => undefined);
    const directory = t.testdir({ blueprints: { web: { 'blueprint.yaml': `${blueprint}peers: {}\n` } } });
    const controller = await start(t, directory);
    await agents(t, controller, ['a', 'b', 'c']);
    const rollOut = async (spec: string): Promise<string[]> => {
      const { revision } = await apply(controller, spec);
      await ended(controller, revision);
      const { nodes } = await controller.parts.rollouts.get(revision);
      return nodes.filter(({ batch }) => batch > 0).map(({ node }) => node);
    };
    await rollOut(specOn('[c]'));
    await rollOut(absence);
    await rollOut(`${absence}# An unrelated revision.\n`);
    const text = { spec: specOn('[a, b, c]'), file: 'cluster.yaml', onNodes: false };
    t.same((await controller.parts.planner.plan(text, admin)).rollout?.batches, [['c'], ['a'], ['b']]);
    t.same(await rollOut(specOn('[a, b, c]')), ['c', 'a', 'b']);
    t.same(
      await rollOut(specOn('[a, b, c], params: {body: next}')),
      ['a', 'b', 'c'],
      'later changes go by name',
    );
    t.same(await rollOut(absence), ['a', 'b', 'c']);
    t.same(await rollOut(specOn('[a, b, c]')), ['c', 'b', 'a'], 'the node that ran it last is the first');
  });
}
