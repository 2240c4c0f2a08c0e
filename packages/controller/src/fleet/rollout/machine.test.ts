import t from 'tap';
import { nextDeadline, resumeAfterStart, supersede } from './machine.js';
import { policyOf } from './policy.js';
import { beginRollout, type RolloutState } from './state.js';
import { rolloutView } from './view.js';
import { deadline, failure, statuses, World } from './world.test.support.js';

function worldOf(...names: readonly string[]): World {
  const world = new World();
  for (const name of names) world.add(name);
  return world;
}

const targetRevisions = (world: World): unknown[] =>
  [...world.targets.values()].map(({ revision, good }) => [revision, good]);

t.test('one node after another, by name', async (t) => {
  const world = worldOf('b', 'c', 'a');
  let state = world.begin();
  t.same(statuses(state), { a: 'offered', b: 'pending', c: 'pending' });
  t.same([...world.targets.keys()], ['a'], 'only this node gets a new target');
  t.equal(nextDeadline(state), world.at + deadline);
  t.match(rolloutView(state), {
    strategy: 'one-by-one',
    batches: 3,
    message: 'Batch 1 of 3: waiting for a.',
    nodes: [{ node: 'a', batch: 1, previous: 1 }, { batch: 2 }, { batch: 3 }],
  });
  for (const name of ['a', 'b', 'c']) {
    world.at += 10;
    world.runs(name);
    state = world.settle(state);
  }
  t.match(state, { status: 'succeeded', endedAt: world.at });
  t.same(targetRevisions(world), [
    [2, 2],
    [2, 2],
    [2, 2],
  ]);
  t.equal(nextDeadline(state), undefined);
});

t.test('a failure undoes the changed nodes and leaves the others alone', async (t) => {
  const world = worldOf('a', 'b', 'c', 'd');
  world.change('d', { presence: 'offline' });
  let state = world.begin();
  world.runs('a');
  state = world.settle(state);
  world.fails('b');
  state = world.settle(state);
  t.same(statuses(state), { a: 'undoing', b: 'failed', c: 'untouched', d: 'untouched' });
  t.equal(state.status, 'undoing');
  t.same(world.wanted, { a: 1, b: 1 });
  t.match(world.targets.get('a'), { good: 1, undo: true });
  t.match(rolloutView(state).message, 'b failed (web/conf). Undoing its changes: 0 done, 1 to go (a).');
  const none = { ...state, nodes: state.nodes.filter(({ node }) => node !== 'a') };
  t.notMatch(rolloutView(none).message, 'goes back', 'there is nothing to undo, and nothing is reported');
  world.runs('a');
  state = world.settle(state);
  t.match(state, { status: 'failed', undone: true, endedAt: world.at });
  t.same(statuses(state), { a: 'undone', b: 'failed', c: 'untouched', d: 'untouched' });
  t.match(
    rolloutView(state).message,
    /Its changes were undone\. Try again: shoal rollout retry --revision 2\./,
  );
  const old = rolloutView(state, 3).message;
  t.match(old, /Revision 3 was applied after it\. Apply this revision again: shoal revision restore 2\.$/);
  t.notMatch(old, /shoal rollout/, 'no suggestion that would affect another rollout');
  t.same(state.nodes[1]?.failure, failure);
  world.change('d', { presence: 'connected' });
  t.equal(world.settle(state), state, "a reconnecting node isn't offered a failed revision");
});

t.test("a node that refused before changing anything isn't reported as undone", async (t) => {
  const world = worldOf('a', 'b');
  let state = world.begin();
  world.fails('a', { ...failure, untouched: true });
  state = world.settle(state);
  t.match(state, { status: 'failed' });
  t.match(
    rolloutView(state).message,
    /^a failed .*\. Nothing was changed\. Correct the spec and apply it: shoal apply/,
  );
});

t.test('onFailure: stop leaves the other nodes alone, and an operator can undo or continue', async (t) => {
  const begin = (world: World): RolloutState => {
    let state = world.begin({ strategy: 'batches', batch: 2, onFailure: 'stop' });
    t.same(statuses(state), { a: 'offered', b: 'offered', c: 'pending' });
    world.fails('a');
    state = world.settle(state);
    t.match(state, { status: 'failed', undone: false });
    t.same(statuses(state), { a: 'failed', b: 'offered', c: 'untouched' });
    t.same(world.wanted, { a: 1, b: 2 }, 'the failed node returns to its previous revision');
    world.runs('b');
    state = world.settle(state);
    t.same(statuses(state), { a: 'failed', b: 'succeeded', c: 'untouched' }, 'the rollout can end');
    t.match(
      rolloutView(state).message,
      /b keeps revision 2\. Undo its changes: shoal rollout abort --revision 2\./,
    );
    t.notMatch(rolloutView(state, 3).message, /shoal rollout/);
    return state;
  };
  const undone = worldOf('a', 'b', 'c');
  let state = undone.ask(begin(undone), 'abort');
  t.same(undone.wanted, { a: 1, b: 1 });
  undone.runs('b');
  state = undone.settle(state);
  t.match(state, { status: 'failed', undone: true });

  const retried = worldOf('a', 'b', 'c');
  const stopped = begin(retried);
  const before = retried.targets.get('a')?.attempt ?? 0;
  state = retried.ask(stopped, 'retry');
  t.same(statuses(state), { a: 'offered', b: 'succeeded', c: 'pending' });
  t.ok(
    (retried.targets.get('a')?.attempt ?? 0) > before,
    'so that the node tries it even though it failed before',
  );
  retried.runs('a');
  state = retried.settle(state);
  retried.runs('c');
  t.equal(retried.settle(state).status, 'succeeded');
});

t.test("an earlier failure of the same content isn't this attempt's", async (t) => {
  const world = new World();
  world.add('a', { attempt: 4, failed: { hash: 'new-a', revision: 2, attempt: 4, failure } });
  world.add('b', { failed: { hash: 'new-b', revision: 1, attempt: 0, failure } });
  let state = world.begin({ strategy: 'all-at-once' });
  t.same(statuses(state), { a: 'offered', b: 'offered' });
  t.equal(world.targets.get('a')?.attempt, 5);
  world.change('b', { failed: { hash: 'new-b', revision: 2, attempt: 0, failure } });
  state = world.settle(state);
  t.match(statuses(state), { b: 'failed' }, 'agents without attempt numbers are recognized by the revision');
});

t.test('a node that misses its deadline fails, connected or not', async (t) => {
  for (const presence of ['connected', 'away', 'offline'] as const) {
    const world = worldOf('a', 'b');
    let state = world.begin();
    world.change('a', { presence, settled: false });
    world.at += deadline - 1;
    state = world.settle(state);
    t.equal(state.status, 'running');
    world.at += 1;
    state = world.settle(state);
    t.equal(state.status, presence === 'offline' ? 'failed' : 'undoing', "it doesn't wait for offline nodes");
    t.equal(state.nodes[0]?.failure?.step, 'deadline');
    t.match(
      state.nodes[0]?.failure?.message,
      presence === 'connected' ? /didn't finish within 60 s/ : /lost its connection/,
    );
    t.equal(world.targets.get('a')?.revision, 1);
    world.at += deadline;
    t.equal(world.settle(state).status, 'failed', 'the undo has its own deadline');
  }
});

t.test("the deadline of the rollout doesn't advance while it is paused", async (t) => {
  const world = worldOf('a', 'b');
  let state = world.begin({ deadline: '100s' });
  world.at += 30_000;
  state = world.ask(state, 'pause');
  world.runs('a');
  world.at += 500_000;
  state = world.ask(world.settle(state), 'resume');
  t.equal(rolloutView(state).deadlineAt, state.startedAt + 600_000);
  t.same(statuses(state), { a: 'succeeded', b: 'offered' });
  world.at += 69_999;
  world.change('b', { settled: false });
  state = { ...state, nodes: state.nodes.map((node) => ({ ...node, deadlineAt: 10 ** 9 })) };
  t.equal(world.settle(state).status, 'running');
  world.at += 1;
  state = world.settle(state);
  t.match(state, {
    status: 'undoing',
    cause: 'It took longer than 100 s (rollout.deadline). It was waiting for b',
  });
});

t.test("a node's deadline names the service and the step that it was waiting for", async (t) => {
  const cases = [
    ['output', 'Get:3 redis 12 MB', /\. It was waiting for cache\/package: Get:3 redis 12 MB$/],
    ['started', '--- a\n+++ b', /\. It was waiting for cache\/package$/],
    ['done', 'installed', /\. Its last step was cache\/package$/],
  ] as const;
  for (const [kind, text, message] of cases) {
    const world = worldOf('a');
    const state = world.begin();
    world.change('a', { lastEvent: { service: 'cache', step: 'package', kind, text } });
    world.at += deadline;
    t.match(world.settle(state).nodes[0]?.failure, { service: 'cache', step: 'deadline', message });
  }
});

t.test("the rollout's deadline names a missing promotion", async (t) => {
  const world = worldOf('a', 'b');
  const begun = world.begin({ strategy: 'canary', deadline: '100s' });
  world.change('a', { running: 'new-a', settled: true });
  const state = world.settle(begun);
  world.at += 100_000;
  t.match(world.settle(state).cause, "(rollout.deadline). The canary wasn't promoted");
});

t.test("downtime of the controller doesn't count towards deadlines", async (t) => {
  const world = worldOf('a');
  let state = world.begin();
  const startedAt = world.at;
  world.change('a', { presence: 'away', settled: false });
  world.at += 10 * deadline;
  state = world.settle(resumeAfterStart(state, world.at));
  t.equal(state.status, 'running');
  t.same([state.nodes[0]?.startedAt, nextDeadline(state)], [startedAt, world.at + deadline]);
  world.change('a', { presence: 'connected' });
  world.runs('a');
  state = world.settle(state);
  t.equal(state.status, 'succeeded');
  t.equal(resumeAfterStart(state, world.at), state);
});

t.test('offline nodes are skipped, get the revision when they reconnect, and are reported', async (t) => {
  const world = worldOf('a', 'b', 'c');
  world.change('b', { presence: 'offline' });
  let state = world.begin();
  t.same(statuses(state), { a: 'offered', b: 'offline', c: 'pending' });
  world.runs('a');
  state = world.settle(state);
  t.same(statuses(state), { a: 'succeeded', b: 'offline', c: 'offered' });
  t.notOk(world.targets.has('b'), 'not before the revision has succeeded on a node');
  world.runs('c');
  state = world.settle(state);
  t.equal(state.status, 'succeeded');
  t.same(statuses(state), { a: 'succeeded', b: 'offline', c: 'succeeded' });
  t.match(world.targets.get('b'), { revision: 2, good: 1 });
  t.equal(rolloutView(state).message, 'b is offline and will receive it on reconnecting.');
  world.change('b', { presence: 'connected' });
  t.equal(world.settle(state), state);
  world.runs('b');
  state = world.settle(state);
  t.match(statuses(state), { b: 'succeeded' });
  t.equal(rolloutView(state).message, '');
});

t.test(
  "a node that fails after reconnecting is reported, doesn't affect the others, and can be retried",
  async (t) => {
    const world = worldOf('a', 'b');
    world.change('b', { presence: 'offline' });
    let state = world.begin();
    world.runs('a');
    state = world.settle(state);
    world.change('b', { presence: 'connected' });
    world.fails('b');
    state = world.settle(state);
    t.same([state.status, statuses(state)], ['succeeded', { a: 'succeeded', b: 'failed' }]);
    t.match(
      rolloutView(state).message,
      /b failed after reconnecting\. Try again: shoal rollout retry --revision 2\./,
    );
    t.match(rolloutView(state, 3).message, /b failed after reconnecting\.$/);
    t.same(world.wanted, { a: 2, b: 2 }, 'it keeps the revision that the others run');
    state = world.ask(state, 'retry');
    t.same(statuses(state), { a: 'succeeded', b: 'offered' });
    world.runs('b');
    state = world.settle(state);
    t.same([state.status, statuses(state)], ['succeeded', { a: 'succeeded', b: 'succeeded' }]);
    t.throws(() => world.ask(state, 'retry'), { code: 'failed_precondition', message: /no node failed/ });
  },
);

t.test('a node that reconnects during the rollout joins the queue', async (t) => {
  const world = worldOf('a', 'b');
  world.change('b', { presence: 'offline' });
  let state = world.begin();
  world.change('b', { presence: 'connected' });
  state = world.settle(state);
  t.same(statuses(state), { a: 'offered', b: 'pending' });
  world.runs('a');
  state = world.settle(state);
  t.same(statuses(state), { a: 'succeeded', b: 'offered' });
});

t.test(
  'the rollout waits for disconnected nodes, because a controller that just started has no connections yet',
  async (t) => {
    const world = new World();
    for (const name of ['a', 'b']) world.add(name, { presence: 'away' });
    let state = world.begin();
    t.same(statuses(state), { a: 'pending', b: 'pending' });
    t.match(rolloutView(state).message, 'Waiting for a, b to connect.');
    world.change('a', { presence: 'connected' });
    state = world.settle(state);
    t.same(statuses(state), { a: 'offered', b: 'pending' });
  },
);

t.test('if all nodes are offline, the rollout waits for one to test the revision', async (t) => {
  const world = new World();
  for (const name of ['a', 'b']) world.add(name, { presence: 'offline' });
  let state = world.begin();
  t.equal(state.status, 'running');
  t.match(rolloutView(state).message, /All nodes to change are offline: a, b/);
  t.equal(world.targets.size, 0);
  world.change('a', { presence: 'connected' });
  state = world.settle(state);
  t.same(statuses(state), { a: 'offered', b: 'offline' });
  world.runs('a');
  t.equal(world.settle(state).status, 'succeeded');
});

t.test("an offline node doesn't hold up a revision that changes nothing on it", async (t) => {
  const world = new World();
  world.add('a', { running: 'new-a', back: 'new-a' });
  world.add('b', { presence: 'offline', running: 'new-b', back: 'new-b' });
  world.add('unreported', { presence: 'offline', running: '', back: 'new-unreported' });
  t.equal(world.begin().status, 'succeeded');
  t.equal(world.targets.get('b')?.revision, 2);
  world.add('c', { presence: 'offline' });
  t.match(rolloutView(world.begin()).message, 'All nodes to change are offline: c.');
});

t.test('a cluster without nodes, and nodes that already run the content, need no offer', async (t) => {
  t.equal(new World().begin().status, 'succeeded');
  const world = new World();
  for (const name of ['a', 'b']) world.add(name, { running: `new-${name}`, back: `new-${name}` });
  world.add('c');
  let state = world.begin({ strategy: 'batches', batch: '50%' });
  t.same(statuses(state), { a: 'succeeded', b: 'succeeded', c: 'offered' });
  t.match(rolloutView(state), { batches: 1, nodes: [{ node: 'c', batch: 1 }, { batch: 0 }, { batch: 0 }] });
  t.equal(world.targets.get('a')?.revision, 2);
  world.fails('c');
  state = world.settle(state);
  t.same(statuses(state), { a: 'untouched', b: 'untouched', c: 'failed' }, 'the undo changes nothing there');
});

t.test('nodes that enroll join the queue, nodes that are removed leave it', async (t) => {
  const world = worldOf('a', 'b');
  let state = world.begin();
  world.add('c', { running: '' });
  world.nodes.delete('a');
  state = world.settle(state);
  t.same(statuses(state), { b: 'offered', c: 'pending' });
  world.runs('b');
  state = world.settle(state);
  world.fails('c');
  state = world.settle(state);
  t.equal(world.targets.get('c')?.revision, 1, 'a node that ran nothing gets the active revision');
});

t.test("a node that enrolls during an undo isn't changed", async (t) => {
  const world = worldOf('a', 'b');
  let state = world.begin();
  world.runs('a');
  state = world.settle(state);
  world.fails('b');
  state = world.settle(state);
  t.equal(state.status, 'undoing');
  world.add('c', { running: '', good: 0 });
  state = world.settle(state);
  t.same(statuses(state), { a: 'undoing', b: 'failed', c: 'untouched' });
  world.runs('a');
  t.match(world.settle(state), { status: 'failed', undone: true });
});

t.test('the first revision has no earlier one to restore', async (t) => {
  const world = new World();
  for (const name of ['a', 'b', 'c']) world.add(name, { running: '', good: 0, back: '' });
  let state = world.begin({}, { from: 0 });
  world.runs('a');
  state = world.settle(state);
  world.fails('b');
  state = world.settle(state);
  t.match(state, { status: 'failed', undone: false });
  t.same(statuses(state), { a: 'succeeded', b: 'failed', c: 'untouched' });
  t.same(world.wanted, { a: 2, b: 0 });
  t.match(rolloutView(state).message, /a ran nothing before and keeps revision 2/);
});

t.test('a superseded rollout ends, and the next one starts with the node in progress', async (t) => {
  const world = worldOf('a', 'b', 'c');
  let state = world.begin();
  world.runs('a');
  state = world.settle(state);
  world.change('b', { settled: false });
  const old = supersede(state, 5000);
  t.match(old, { status: 'superseded', endedAt: 5000 });
  t.same(statuses(old), { a: 'succeeded', b: 'offered', c: 'untouched' });
  t.equal(world.settle(old), old);
  for (const name of ['a', 'b', 'c']) world.change(name, { hash: `third-${name}` });
  const all = policyOf({ strategy: 'all-at-once', maxUnavailable: 1 });
  const other = world.settle(beginRollout({ revision: 3, from: 1, at: 6000, policy: all }));
  t.same(statuses(other), { a: 'pending', b: 'offered', c: 'pending' });
});

t.test(
  "a node that still runs its previous revision isn't restored while it is working on another one",
  async (t) => {
    const world = new World();
    world.add('a', { hash: 'old-a', settled: false });
    let state = world.begin();
    t.same(statuses(state), { a: 'offered' });
    world.change('a', { settled: true });
    state = world.settle(state);
    t.equal(state.status, 'succeeded');
  },
);

t.test('after a task has run, a failure stops the rollout, and its service stays out', async (t) => {
  const world = worldOf('a', 'b', 'c');
  let state: RolloutState = { ...world.begin(), migrated: ['shop'] };
  world.runs('a');
  state = world.settle(state);
  world.at += deadline;
  state = world.settle(state);
  t.same(statuses(state), { a: 'succeeded', b: 'failed', c: 'untouched' });
  t.match(
    [...world.targets.values()],
    [
      { revision: 2, keepOut: undefined },
      { revision: 1, keepOut: ['shop'] },
    ],
  );
  t.match(rolloutView(state), { status: 'failed', message: 'No node returns to the old version of shop' });
});
