import t, { type Test } from 'tap';
import { Composer } from 'yaml';
import { admin, agents, apply, awaitsPromotion, ended, fixture, start } from '../controller.test.support.js';
import type { CompiledManifest } from '../records/manifests/compiler.js';

const numbers = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);
const specOf = (bodies: readonly string[], head = ''): string =>
  `cluster: shoal\n${head}services:\n${bodies
    .map((body, index) => `  s${index + 1}: {blueprint: web, nodes: [a], params: {body: ${body}}}\n`)
    .join('')}`;

/** Each call returns how many YAML texts were parsed since the last one. */
function countParses(t: Test): () => number {
  const calls = t.capture(Composer.prototype, 'compose', Composer.prototype.compose);
  return () => calls().length;
}

t.test('requests parse no spec per secret or per revision', async (t) => {
  const controller = await start(t, fixture(t));
  const { secrets, library, planner } = controller.parts;
  await agents(t, controller, ['a']);
  const names = numbers(20).map((number) => `k${number}`);
  const withSecrets = (last: string) =>
    specOf([...names.map((name) => `{secret: ${name}}`), last], `create: {secrets: [${names.join()}]}\n`);
  for (const revision of numbers(20)) await apply(controller, withSecrets(`v${revision}`));
  await ended(controller, 20);
  const parses = countParses(t);

  const listed = await secrets.list();
  t.equal(parses(), 0, 'secret.list');
  t.match(listed[0], { name: 'k1', usedBy: [{ service: 's1', nodes: ['a'] }], revisions: numbers(20) });
  t.same(listed.at(-1)?.usedBy, [{ service: 's9', nodes: ['a'] }]);
  await secrets.set('k1', 'another long value', admin);
  await library.list();
  t.equal(parses(), 0, 'secret.set and blueprint.list');

  const plan = () =>
    planner.plan({ spec: withSecrets('v2'), file: 'x.yaml', onNodes: false }, { ...admin, name: 'bo' });
  const reverts = [{ kind: 'revert', text: /what ann changed in revision 3 .*services\.s21\.params\.body/ }];
  t.match((await plan()).losses, reverts);
  t.ok(parses() <= 21, "a new author's first plan reads each revision once");
  t.match((await plan()).losses, reverts);
  t.equal(parses(), 0, 'later plans parse no service that was parsed before');
});

t.test(
  'a change parses and compiles only its own service, and queued revisions share the others',
  async (t) => {
    const controller = await start(t, fixture(t));
    const { manifests, rollouts } = controller.parts;
    await agents(t, controller, ['a', 'b']);
    const bodies = numbers(20).map(() => 'first');
    const change = (head?: string) => apply(controller, specOf(bodies, head).replaceAll('[a]', '[a, b]'));
    await ended(controller, (await change()).revision);
    const canary = 'rollout: {strategy: canary}\n';
    bodies.fill('second');
    await awaitsPromotion(controller, (await change(canary)).revision);
    const parses = countParses(t);
    for (const index of numbers(10)) {
      bodies[index] = 'third';
      await change(canary);
    }
    t.equal(rollouts.find(12)?.queued?.behind.includes(2), true);
    t.equal(parses(), 10);
    const entries = numbers(12).flatMap(
      (revision) =>
        (manifests.at({ name: 'a', site: 'default' }, revision) as CompiledManifest).manifest.services,
    );
    t.equal(new Set(entries).size, 20 + 20 + 10, 'one entry for each version of a service');
  },
);

t.test('a spec with thousands of mistakes is refused with the first ones', async (t) => {
  const { planner } = (await start(t, fixture(t))).parts;
  const keys = numbers(1000).map((number) => `      k${number}: 1\n`);
  const spec = `cluster: shoal\nservices:\n  app:\n    blueprint: web\n    nodes: []\n    params:\n${keys.join('')}`;
  const error = await planner.plan({ spec, file: 'x.yaml', onNodes: false }, admin).catch((thrown) => thrown);
  t.match(error, {
    reason: 'spec-invalid',
    message: /^x\.yaml:7:7: unknown parameter "k1" .*\(and at least 100 more\)$/,
    hint: /Not all problems are shown/,
  });
  t.equal(error.problems.length, 100);
});
