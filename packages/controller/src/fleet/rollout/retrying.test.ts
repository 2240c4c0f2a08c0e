import t from 'tap';
import { rolloutView } from './view.js';
import { deadline, statuses, World } from './world.test.support.js';

const minute = 60_000;
const retry = { service: 'web', step: 'package', message: 'apt is in use by apt-get (process 812)' };

function retryingWorld(): World {
  const world = new World();
  for (const name of ['a', 'b']) world.add(name);
  return world;
}

t.test('a node that is retrying after a temporary failure can exceed its deadline', async (t) => {
  const world = retryingWorld();
  let state = world.begin();
  world.change('a', { settled: false, retry: { ...retry, attempt: 2, nextAt: world.at + 5000 } });
  state = world.settle(state);
  t.match(rolloutView(state), {
    message:
      /^Batch 1 of 2: waiting for a\. a is retrying \(apt is in use by apt-get \(process 812\)\)\. Try now: shoal rollout retry/,
    nodes: [{ node: 'a', retry: { attempt: 2 } }, { node: 'b' }],
  });
  world.at += deadline + 1000;
  state = world.settle(state);
  t.same(statuses(state), { a: 'offered', b: 'pending' });
  const { retry: _, ...a } = world.nodes.get('a') ?? {};
  world.nodes.set('a', a as never);
  world.runs('a');
  state = world.settle(state);
  t.same(statuses(state), { a: 'succeeded', b: 'offered' });
  t.notOk(rolloutView(state).nodes[0]?.retry, "a finished retry isn't shown");
});

t.test('after half an hour of retrying, the node has failed, with the reason', async (t) => {
  const world = retryingWorld();
  let state = world.begin({ onFailure: 'stop' });
  world.change('a', { settled: false, retry: { ...retry, attempt: 9, nextAt: world.at } });
  for (let passed = 0; passed < 30; passed += 1) {
    state = world.settle(state);
    t.equal(statuses(state)['a'], 'offered', `after ${passed} minutes`);
    world.at += minute;
  }
  state = world.settle(state);
  t.match(state.nodes[0], {
    status: 'failed',
    failure: { message: `It still failed after 8 attempts: ${retry.message}` },
  });
});
