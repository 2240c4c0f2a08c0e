import { type Blueprint, builtinBlueprintsDir, loadBlueprints, type ServiceSpec } from '@shoal/common';
import t from 'tap';
import { loadLogic } from './console-logic.js';

// What a form makes of its input when someone else has changed the same service meanwhile.

interface Conflict {
  readonly path: readonly string[];
}
interface Logic {
  toInput(schema: unknown, value: unknown): unknown;
  rebased(subject: object, before: object, entered: object, choose: (conflict: Conflict) => string): object;
  serviceEdits(
    subject: object,
    entered: object,
    suffix: string,
  ): { edits: { path: string[]; value?: unknown }[] };
}

const { toInput, rebased, serviceEdits } = await loadLogic<Logic>([
  'changes/forms/inputs',
  'changes/forms/service-edits',
]);
const blueprint = (await loadBlueprints([builtinBlueprintsDir()])).get('haproxy') as Blueprint;

/** The value of `sites` that the form writes, and the paths of the conflicts. */
function merged(base: object[], mine: object[], theirs: object[], side = 'mine'): [unknown, ...string[]] {
  const service = (sites: object[]) =>
    ({ blueprint: 'haproxy', nodes: 'all', params: { sites } }) as ServiceSpec;
  const subject = { reference: 'haproxy', blueprint, service: service(theirs) };
  const entered = { name: 'lb', params: [['sites', toInput(blueprint.parameters['sites'], mine)]] };
  const conflicts: string[] = [];
  const next = rebased(subject, service(base), entered, ({ path }) => {
    conflicts.push(path.join('.'));
    return side;
  });
  return [serviceEdits(subject, next, 'x').edits[0]?.value, ...conflicts];
}

const site = (name: string, more: object = {}) => ({ hosts: [name], backend: 'app', ...more });
const [a, b, c] = [site('a'), site('b'), site('c')];
const admin = { path: '/admin', backend: 'app', passwords: { ops: { secret: 'ops' } } };
const api = { path: '/api', backend: 'api' };
const compress = { compress: true };

t.test('edits at different places are both kept', async (t) => {
  t.same(merged([a], [site('a', compress)], [site('a', { routes: [admin] })]), [
    [site('a', { ...compress, routes: [admin] })],
  ]);
  t.same(merged([a], [site('a', { routes: [api] })], [site('a', { routes: [admin] })]), [
    [site('a', { routes: [admin, api] })],
  ]);
  t.same(
    merged([a, b], [a, site('b', compress)], [c, a, b]),
    [[c, a, site('b', compress)]],
    'an item that has moved',
  );
  t.same(merged([a, b], [b], [a, site('b', compress), c]), [[site('b', compress), c]]);
  t.same(merged([a, b], [a, site('b', compress)], [b]), [[site('b', compress)]]);
  t.same(merged([a], [site('a', compress)], [site('renamed')]), [[site('renamed', compress)]]);
  t.same(merged([a], [a, b], [a, b, c]), [[a, b, c]], 'what both have added is there once');
  const headers = (responseHeaders: object) => [site('a', { responseHeaders })];
  t.same(merged(headers({ A: '1', B: '1' }), headers({ A: '2', B: '1' }), headers({ A: '1' })), [
    headers({ A: '2' }),
  ]);
});

t.test('edits of one place are a conflict, and the user decides it', async (t) => {
  const timeout = (readTimeout: string, more = {}) => [site('a', { readTimeout, ...more })];
  const edits = [timeout('1s'), timeout('2s', compress), timeout('3s')] as const;
  t.same(merged(...edits), [timeout('2s', compress), 'sites.1.readTimeout']);
  t.same(merged(...edits, 'theirs'), [timeout('3s', compress), 'sites.1.readTimeout']);
  const guarded = site('a', { routes: [admin] });
  t.same(
    merged([a, b], [b], [guarded, b], 'theirs'),
    [[guarded, b], 'sites.1'],
    'removed here, changed there',
  );
  t.same(merged([a, b], [b, a], [guarded, b], 'theirs'), [[guarded, b], 'sites'], 'another order');
});
