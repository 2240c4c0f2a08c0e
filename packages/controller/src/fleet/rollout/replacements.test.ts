import type { ServiceSpec } from '@shoal/common';
import t from 'tap';
import { instanceChanges } from './replacements.js';
import { statuses, World } from './world.test.support.js';

/** An instance moves from `old` to `new`. */
function moving(): World {
  const world = new World();
  world.add('new', { instances: { starts: ['web'], stops: [] } });
  world.add('old', { instances: { starts: [], stops: ['web'] }, rank: 1 });
  return world;
}

t.test('only services with a count have replacements', async (t) => {
  const on = (node: string, more = {}): ServiceSpec => ({ blueprint: 'web', nodes: [node], ...more });
  const places = ['a', 'b', 'c'].map((name) => ({ name, site: 'default' }));
  const changes = instanceChanges(
    { web: on('a'), db: on('a') },
    { web: on('b', { count: 1 }), db: on('c') },
    places,
  );
  t.strictSame(Object.fromEntries(changes), {
    a: { starts: [], stops: ['web'] },
    b: { starts: ['web'], stops: [] },
  });
});

t.test('an instance stops only after its replacement runs, also within a batch', async (t) => {
  const world = moving();
  const state = world.begin({ strategy: 'all-at-once' });
  t.same(statuses(state), { new: 'offered', old: 'pending' });
  world.runs('new');
  t.same(statuses(world.settle(state)), { new: 'succeeded', old: 'offered' });
});

t.test('an instance stays if its replacement goes offline', async (t) => {
  const world = moving();
  world.change('new', { presence: 'offline' });
  t.match(world.begin(), {
    status: 'failed',
    cause: 'new is offline, and should replace an instance on old',
  });
  t.equal(world.targets.size, 0);
});

t.test("nodes that swap instances don't wait for each other", async (t) => {
  const world = new World();
  world.add('a', { instances: { starts: ['web'], stops: ['api'] } });
  world.add('b', { instances: { starts: ['api'], stops: ['web'] } });
  t.same(statuses(world.begin({ strategy: 'all-at-once' })), { a: 'offered', b: 'offered' });
});

t.test('a rollout that only takes services from offline nodes ends', async (t) => {
  const world = new World();
  world.add('a', { presence: 'offline', onlyLoses: true });
  t.equal(world.begin().status, 'succeeded');
  t.equal(world.targets.get('a')?.revision, 2);
});
