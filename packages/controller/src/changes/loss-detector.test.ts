import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import type { ControllerSettings } from '../config.js';
import { admin, agents, ended, fixture, specOf, start } from '../controller.test.support.js';

const withLb = (body: string, nodes = 'all'): string =>
  specOf(body, `  lb: { blueprint: lb, nodes: ${nodes} }\n`);

/** Ann applied `web`; then Bob added `lb`. */
async function scene(t: Test, config?: ControllerSettings) {
  const controller = await start(t, fixture(t, ['web', 'lb']), config);
  await agents(t, controller, ['a', 'b']);
  const apply = async (
    name: string,
    spec: string,
    more: { confirmed?: boolean; basedOn?: number; allowReverts?: boolean } = {},
  ) => {
    const change = { spec, file: 'cluster.yaml', reason: '', ...more };
    const applied = await controller.parts.specChanges.apply(change, { ...admin, name });
    await ended(controller, applied.revision);
    return applied;
  };
  await apply('ann', specOf('one'));
  await apply('bob', withLb('one'));
  return apply;
}

const removal = 'It removes the service lb from a, b.';
const revert = 'It reverts what bob changed in revision 2: services.lb.';

t.test("a new cluster refuses last week's file until it is confirmed", async (t) => {
  const apply = await scene(t);
  await t.rejects(apply('ann', specOf('two')), {
    reason: 'apply-unconfirmed',
    message: `${removal} ${revert}`,
  });
  await t.rejects(apply('ann', specOf('two'), { basedOn: 2 }), { message: /from a, b\.$/ });
  await t.rejects(apply('bob', withLb('one', '[a]')), { message: /lb from b\.$/ }, 'also from some nodes');
  t.strictSame(await apply('ann', specOf('two'), { confirmed: true }), { revision: 3, changed: true });
});

t.test('with "warn", the change continues with warnings', async (t) => {
  const apply = await scene(t, { apply: { unconfirmed: 'warn' } });
  t.strictSame(await apply('ann', specOf('two')), {
    revision: 3,
    changed: true,
    warnings: [removal, revert],
  });
});

t.test('only changes that the author may not have seen need confirmation', async (t) => {
  const apply = await scene(t);
  await apply('bob', withLb('two'));
  for (const name of ['ann', 'someone without a revision'])
    await t.rejects(
      apply(name, withLb('one')),
      { message: 'bob changed in revision 3: services.web.params.body' },
      name,
    );
  t.match(await apply('bob', withLb('one')), { revision: 4 }, 'undoing an own change');
  t.match(await apply('ann', withLb('two'), { basedOn: 4 }), { revision: 5 }, 'with the base revision');
  t.match(await apply('bob', withLb('three')), { revision: 6 }, 'a new value');
});

t.test('allowing reverts goes back to an earlier spec, but removes no service', async (t) => {
  const apply = await scene(t);
  await apply('bob', withLb('two'));
  await t.rejects(apply('ann', withLb('one')), { message: /reverts what bob/, hint: /add --allow-reverts/ });
  await t.rejects(apply('ann', specOf('one'), { allowReverts: true }), {
    message: /from a, b\.$/,
    hint: /add --yes/,
  });
  t.strictSame(await apply('ann', withLb('one'), { allowReverts: true }), { revision: 4, changed: true });
});

t.test("a parameter's other name reverts nothing, but its old value does", async (t) => {
  const apply = await scene(t);
  const site = (params: string) =>
    `${withLb('one')}  site: { blueprint: nginx, nodes: [], params: { ${params} } }\n`;
  await apply('ann', site('port: 80'));
  await apply('bob', site('port: 81'));
  await t.rejects(apply('ann', site('listenPort: 80')), { message: /site\.params\.listenPort\.$/ });
  await apply('bob', site('listenPort: 81'));
  t.match(await apply('ann', site('port: 81')), { changed: true });
});

t.test('replacing all nodes that share state warns that their data is left behind', async (t) => {
  const directory = fixture(t, ['web', 'lb']);
  await appendFile(join(directory, 'blueprints/lb/blueprint.yaml'), 'peers: {}\n');
  const controller = await start(t, directory);
  await agents(t, controller, ['a', 'b', 'c']);
  const apply = (nodes: string) =>
    controller.parts.specChanges.apply(
      { spec: withLb('one', nodes), file: 'cluster.yaml', reason: '' },
      admin,
    );
  await ended(controller, (await apply('[a, b]')).revision);
  await t.rejects(apply('[c]'), { message: /lb from a, b\. None of its nodes stays/ });
  await t.rejects(apply('[b, c]'), { message: /lb from a\.$/ });
});
