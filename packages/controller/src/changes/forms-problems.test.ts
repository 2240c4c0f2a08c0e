import { test } from 'tap';
import { admin, agents, blueprint, start } from '../controller.test.support.js';

const checked = blueprint.replace(
  'steps:',
  `  root: {type: string, description: its files}
  workers: {type: integer, description: how many, default: 1}
checks: checks.liquid
steps:`,
);
const checks = `{% if params.body == "" %}body: say something{% endif %}
{% if params.workers != 1 %}workers: one is enough{% endif %}
{% if params.workers == "broken" %}{{ params.workers.more }}{% endif %}`;

test('an edit reports all mistakes that can be known', async (t) => {
  t.teardown(() => undefined);
  const directory = t.testdir({
    blueprints: { web: { 'blueprint.yaml': checked, templates: { 'checks.liquid': checks } } },
  });
  const controller = await start(t, directory);
  await agents(t, controller, ['n1']);
  const problemsWith = async (service: object, hosts: unknown = []) => {
    const edits = [
      { op: 'set', path: ['services', 'web'], value: { blueprint: 'web', nodes: 'all', ...service } },
      { op: 'set', path: ['create', 'certificates', 'web'], value: { hosts } },
    ] as const;
    return (await controller.parts.specChanges.edit({ edits, check: true }, admin)).problems ?? [];
  };
  const places = async (service: object, hosts?: unknown) =>
    (await problemsWith(service, hosts)).map(({ path }) => path).sort();

  t.same(
    await places({ params: { root: 5, body: '' } }, ['no host']),
    ['/create/certificates/web/hosts/0', '/services/web/params/body', '/services/web/params/root'],
    "the spec's form, a parameter's schema and the blueprint's checks together",
  );
  t.same(
    await places({ params: { root: '/', workers: 'many' } }),
    ['/services/web/params/workers'],
    'only once',
  );
  t.same(
    await places({ params: { root: '/', workers: 'broken' } }),
    ['/services/web/params/workers'],
    "a wrong value that breaks the checks isn't blamed on the blueprint",
  );
  t.same(await places({ nodes: 5, params: { root: '/' } }), ['/services/web/nodes']);
  t.same(await places({ params: { root: '/' } }, null), ['/create/certificates/web/hosts']);
  t.match(await problemsWith({}), [{ path: '/services/web', missing: 'root' }]);
});
