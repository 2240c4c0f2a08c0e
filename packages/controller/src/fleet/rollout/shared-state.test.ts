import t from 'tap';
import { waitsForSharedState } from './shared-state.js';
import type { RolloutState } from './state.js';
import { World } from './world.test.support.js';

t.test("within a batch, a database's users wait for its first node, unless they are down", async (t) => {
  const world = new World();
  for (const name of ['db1', 'db2']) world.add(name, { peerServices: ['db'] });
  world.add('app', { rank: 1 });
  world.add('down', { rank: 1, healthy: false });
  const waiting = (state: RolloutState) => {
    const open = state.nodes.filter(({ status }) => status !== 'succeeded');
    return open.map(({ node }) => node).filter(waitsForSharedState(state, open, world.nodes));
  };
  const state = world.begin({ strategy: 'all-at-once' });
  t.same(waiting(state), ['app']);
  world.runs('db1');
  t.same(waiting(world.settle(state)), []);
});
