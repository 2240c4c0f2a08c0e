import t from 'tap';
import { advance } from './machine.js';
import { applyRequest } from './requests.js';
import { rolloutView } from './view.js';
import { failure, World } from './world.test.support.js';

const accept = { what: 'retry', by: 'ann', at: 0, keep: false, accept: true } as const;

function afterTask() {
  const world = new World();
  for (const name of ['a', 'b']) world.add(name);
  return { world, begun: { ...world.begin(), migrated: ['web'] } };
}

t.test(
  "a version that is refused after its task isn't called rolled back, and can be accepted",
  async (t) => {
    const { world, begun } = afterTask();
    const verdicts = { nodes: new Map([['a', { failure: { ...failure, step: 'gate' } }]]) };
    world.runs('a');
    let state = world.store(advance(begun, { ...world.observation, verdicts }));
    t.match(rolloutView(state), {
      status: 'failed',
      message: /keeps running.*shoal rollout accept --revision 2/,
      nodes: [{ failure: { undone: false } }],
    });
    t.match(world.targets.get('a'), { revision: 1, refusal: { revision: 2, service: 'web' } });

    world.fails('a', { ...failure, undone: false });
    state = world.settle(world.store(applyRequest(state, accept, world.observation)));
    t.match(world.targets.get('a'), { revision: 2, isAccepted: true });
    world.change('a', { failed: null, settled: true });
    state = world.store(advance(state, { ...world.observation, verdicts }));
    t.match(world.targets.get('b'), { revision: 2, isAccepted: true });
    world.runs('b');
    t.match(world.settle(state), { status: 'succeeded', watch: undefined });
  },
);

t.test("a version that isn't healthy can't be accepted", async (t) => {
  const { world, begun } = afterTask();
  world.fails('a', { ...failure, step: 'health', undone: false });
  const state = world.settle(begun);
  t.notMatch(rolloutView(state).message, 'accept');
  t.throws(() => applyRequest(state, accept, world.observation), /no version was refused/);
});
