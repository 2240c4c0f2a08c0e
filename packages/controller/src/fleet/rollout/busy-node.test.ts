import t from 'tap';
import { type KnownForRollout, observeNode } from '../nodes/observe.js';
import type { MeasuredState } from '../nodes/report.js';
import { statuses, World } from './world.test.support.js';

/** Begins a canary that doesn't change the busy node `edge`, which is the first by name. */
function beginWith(reported: Partial<MeasuredState>, isOutstanding = false) {
  const measured = {
    state: 'converging',
    runningHash: 'same',
    convergingHash: 'same',
    services: [],
    ...reported,
  };
  const next = { hash: 'same', services: [] };
  const known = { presence: 'connected', site: 'default', rank: 0, drainAsked: [], next, back: next };
  const world = new World();
  world.add('edge', observeNode({ ...known, measured, isOutstanding } as unknown as KnownForRollout));
  for (const name of ['web-1', 'web-2']) world.add(name);
  return world.begin({ strategy: 'canary' });
}

t.test("a node that only updates a pool isn't part of the change, and isn't its canary", async (t) => {
  for (const state of ['converging', 'gating'] as const) {
    const begun = beginWith({ state });
    t.same(statuses(begun), { edge: 'succeeded', 'web-1': 'offered', 'web-2': 'pending' });
    t.match(begun.nodes.at(-1), { node: 'edge', batch: 0, startedAt: null });
  }
});

t.test('a node that may have other content is part of it', async (t) => {
  for (const begun of [
    beginWith({ convergingHash: 'other' }),
    beginWith({ state: 'undoing' }),
    beginWith({}, true),
  ])
    t.equal(statuses(begun)['edge'], 'offered');
});
