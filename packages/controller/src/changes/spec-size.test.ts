import { parseSpec } from '@shoal/common';
import { t } from 'tap';
import { admin, apply, ended, fixture, specOf, start } from '../controller.test.support.js';

const times = (count: number, text: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => text(index)).join('');
const long = 'x'.repeat(20_000);
const app = (more: string): string =>
  `cluster: shoal\nservices:\n  a: &a { blueprint: app, nodes: all, ${more} }\n`;
const large = `params: { environment: { A: ${long} } }`;
const layers = `perSite: { ${times(60, (index) => `p${index}: { environment: { B: b } }, `)} }`;
const copies = (service: string): string => times(60, (index) => `  s${index}: ${service}\n`);

t.test('a short spec that expands beyond the limit is refused, but opens if it is stored', async (t) => {
  const { planner } = (await start(t, fixture(t))).parts;
  for (const [name, spec] of Object.entries({
    extends: app(large) + copies('{ extends: a }'),
    aliases: app(large) + copies('*a'),
    'merge keys': app(large) + copies('{ <<: *a }'),
    'own overrides': `${app(large)}  b: { extends: a, ${layers} }`,
    'inherited overrides': `${app(layers)}  b: { extends: a, ${large} }`,
  })) {
    await t.rejects(planner.plan({ spec, file: 'f', onNodes: false }, admin), /"extends" filled in/, name);
    t.doesNotThrow(() => parseSpec(spec, 'f'));
  }
});

t.test('a running spec that exceeds the limit can still be changed', async (t) => {
  const controller = await start(t, fixture(t));
  const shared = (body: string) =>
    specOf(`&body ${body}`, copies('{ blueprint: web, nodes: all, params: { body: *body } }'));
  await apply(controller, specOf('one'));
  await t.rejects(apply(controller, shared(long)), /at most 900000 bytes/);
  const unchecked = { spec: shared(long), file: 'f', reason: '', basedOn: 1, together: { writes: [] } };
  await ended(controller, 1);
  const { queue, specChanges } = controller.parts;
  await ended(controller, await queue.run(() => specChanges.amend(unchecked, admin)));
  t.has(await apply(controller, shared(`${long}more`)), { changed: true });
  await t.rejects(apply(controller, shared(long + long)), /at most 1800000 bytes/);
});
