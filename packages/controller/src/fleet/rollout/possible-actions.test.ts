import type { RolloutAction } from '@shoal/common';
import t from 'tap';
import { possibleActions } from './possible-actions.js';
import { applyRequest, type OperatorRequest } from './requests.js';
import type { RolloutState } from './state.js';
import { World } from './world.test.support.js';

const requests: Readonly<Record<RolloutAction, Pick<OperatorRequest, 'what' | 'keep'>>> = {
  promote: { what: 'promote', keep: false },
  resume: { what: 'resume', keep: false },
  retry: { what: 'retry', keep: false },
  pause: { what: 'pause', keep: false },
  abort: { what: 'abort', keep: false },
  undo: { what: 'abort', keep: false },
  keep: { what: 'abort', keep: true },
};

t.test('all requests listed as possible are accepted', async (t) => {
  const world = new World();
  for (const name of ['a', 'b', 'c']) world.add(name);
  const check = (state: RolloutState, expected: readonly RolloutAction[]): void => {
    t.same(possibleActions(state), expected, state.status);
    for (const action of expected) {
      const request = { ...requests[action], by: 'ann', at: world.at };
      t.doesNotThrow(() => applyRequest(state, request, world.observation), `${state.status}: ${action}`);
    }
  };
  let state = world.begin({ strategy: 'canary' });
  check(state, ['pause', 'abort']);
  check(world.ask(state, 'pause'), ['resume', 'abort']);
  world.runs('a');
  state = world.settle(state);
  check(state, ['promote', 'pause', 'abort']);
  state = world.ask(state, 'promote');
  world.fails('b');
  state = world.settle(state);
  check(state, ['keep']);
  const kept = world.ask(state, 'abort', true);
  check(kept, ['retry', 'undo']);
  world.runs('a');
  state = world.settle(state);
  t.equal(state.status, 'failed');
  check(state, ['retry']);
});

t.test('a rollout that succeeded can be retried where a node failed later', async (t) => {
  const world = new World();
  world.add('a');
  const state = world.begin();
  world.runs('a');
  const done = world.settle(state);
  t.same(possibleActions(done), []);
  const nodes = done.nodes.map((node) => ({ ...node, status: 'failed' as const }));
  t.same(possibleActions({ ...done, nodes }), ['retry']);
});
