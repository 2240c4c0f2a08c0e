import t from 'tap';
import { deadline, statuses, World } from './world.test.support.js';

const extraTimeMs = 3_600_000;

/** A rollout whose only node is still busy after its usual deadline. */
function overdue() {
  const world = new World();
  world.add('a');
  const begun = world.begin();
  world.change('a', { settled: false, extraTimeMs });
  world.at += deadline;
  return { world, state: world.settle(begun) };
}

t.test('a node gets the time that its services may take once, and again for its rollback', async (t) => {
  let { world, state } = overdue();
  const after = (ms: number): string => {
    world.at += ms;
    state = world.settle(state);
    return state.status;
  };
  t.equal(after(extraTimeMs - 1), 'running');
  t.equal(after(1), 'undoing');
  t.match(state.nodes[0]?.failure?.message, 'and 3600 s for the timeouts of its services');
  t.equal(after(deadline), 'undoing');
  t.equal(after(extraTimeMs), 'failed');
});

t.test("the extra time outlasts a reconnection, but a lost node isn't waited for", async (t) => {
  const { world, state } = overdue();
  world.change('a', { presence: 'away' });
  t.same(statuses(world.settle(state)), { a: 'offered' });
  world.change('a', { presence: 'offline' });
  t.same(statuses(world.settle(state)), { a: 'failed' });
});
