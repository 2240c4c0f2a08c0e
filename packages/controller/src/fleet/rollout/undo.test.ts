import t from 'tap';
import { advance, nextDeadline } from './machine.js';
import { revisionSummary, rolloutView } from './view.js';
import { deadline, failure, statuses, World } from './world.test.support.js';

function worldOf(...names: readonly string[]): World {
  const world = new World();
  for (const name of names) world.add(name);
  return world;
}

t.test("an undo that takes longer than a node's deadline leaves no deadline in the past", async (t) => {
  const world = worldOf('a', 'b', 'c');
  let state = world.begin();
  for (const name of ['a', 'b']) {
    world.runs(name);
    state = world.settle(state);
  }
  world.fails('c');
  state = world.settle(state);
  world.at += deadline - 1;
  world.runs('a');
  state = world.settle(state);
  world.at += 2;
  state = world.settle(state);
  t.same(statuses(state), { a: 'undone', b: 'undoing', c: 'failed' });
  t.equal(
    nextDeadline(state, world.at),
    world.at + deadline - 2,
    'the failure of b, not that of c, which was restored',
  );
});

t.test('maxUnavailable also limits an undo', async (t) => {
  const world = worldOf('a', 'b', 'c', 'd', 'e');
  let state = world.begin({ strategy: 'all-at-once', maxUnavailable: 2 });
  world.runs('a', 'b');
  state = world.settle(state);
  world.runs('c', 'd');
  state = world.settle(state);
  world.fails('e');
  world.settle(state);
  t.same(world.wanted, { a: 1, b: 1, c: 2, d: 2, e: 1 }, 'e undid its change itself');
});

t.test("a node that couldn't undo its changes isn't reported as restored", async (t) => {
  const world = worldOf('a');
  let state = world.begin();
  world.fails('a', { ...failure, undone: false });
  state = world.settle(state);
  t.equal(state.status, 'undoing', 'its target is the revision that it ran');
  t.match(world.targets.get('a'), { revision: 1, attempt: 2 });
  world.fails('a', { ...failure, undone: false });
  state = world.settle(state);
  t.match(state, { status: 'failed', undone: false });
  t.match(rolloutView(state).message, /shoal rollout abort/);
  state = world.ask(state, 'abort');
  t.match(world.targets.get('a'), { revision: 1, attempt: 3 });
  world.change('a', { failed: null, settled: true });
  state = world.settle(state);
  t.match(state, { status: 'failed', undone: true });
  t.match(rolloutView(state).message, "Its changes were only partly undone: a step couldn't be undone on a.");
  t.equal(revisionSummary(state, 1), 'revision 2 (failed, partly undone; nodes run 1)');

  const other = worldOf('b');
  other.fails('b', { ...failure, undone: false });
  other.change('b', { hash: 'old-b' });
  const mended = other.begin();
  t.same(statuses(mended), { b: 'offered' }, 'it needs a change, even if it reports the same content');
});

t.test("a node that ran nothing before and joined late isn't reported as restored", async (t) => {
  const world = new World();
  world.add('a', { good: 0, back: '', running: '' });
  let state = world.begin({}, { from: 0 });
  world.at += deadline;
  state = world.settle(state);
  t.match(statuses(state), { a: 'failed' });
  world.change('a', { running: 'new-a', settled: true });
  state = world.settle(state);
  t.match(state, { status: 'failed', undone: false });
});

t.test('a node that joins during an undo is untouched at the end', async (t) => {
  const world = worldOf('a', 'b');
  let state = world.begin();
  world.runs('a');
  state = world.settle(state);
  world.fails('b');
  state = world.settle(state);
  world.add('c');
  state = world.settle(state);
  world.runs('a');
  state = world.settle(state);
  t.equal(state.status, 'failed');
  t.match(statuses(state), { a: 'undone', c: 'untouched' });
});

const broken = { ...failure, rollbackFailure: { service: 'web', message: 'not healthy' } };

t.test(
  "an old version that doesn't work is reported, also from a node that was still changing",
  async (t) => {
    const world = worldOf('a', 'b');
    let state = world.begin({ strategy: 'all-at-once' });
    world.fails('a', broken);
    state = world.settle(state);
    world.change('b', { failed: { hash: 'new-b', revision: 2, attempt: 1, failure: broken }, settled: true });
    state = world.settle(state);
    t.same(statuses(state), { a: 'failed', b: 'failed' });
    t.match(
      rolloutView(state).message,
      /^a failed \(web\/conf\)\. The previous version is back, but doesn't work on a.* b\./,
    );
    t.equal(revisionSummary(state, 1), 'revision 2 (failed, undone but not working; nodes run 1)');
  },
);

t.test("a node whose return fails isn't called rolled back, until another try succeeds", async (t) => {
  const world = worldOf('a', 'b');
  let state = world.begin();
  world.runs('a');
  state = world.settle(state);
  world.runs('b');
  const verdicts = { nodes: new Map([['b', { failure: { ...failure, step: 'gate' } }]]) };
  state = world.settle(world.store(advance(state, { ...world.observation, verdicts })));
  for (const name of ['b', 'a']) {
    world.at += 1;
    world.fails(name);
    state = world.settle(state);
  }
  const stuck = { failure: { undone: false, rollbackFailure: { message: /keeps the new version/ } } };
  t.match(state, { status: 'failed', undone: false, nodes: [stuck, stuck] });
  t.match(rolloutView(state).message, 'b failed (web/gate). The rollback failed on a');
  state = world.ask(state, 'abort');
  world.runs('a', 'b');
  t.match(rolloutView(world.settle(state)).message, 'Its changes were undone');
});
