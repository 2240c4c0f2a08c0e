import type { RolloutPolicy } from '@shoal/common';
import t from 'tap';
import { advance } from './machine.js';
import { attentionNotice } from './notice.js';
import type { RolloutState } from './state.js';
import { withTurn } from './state.js';
import { rolloutView } from './view.js';
import { deadline, statuses, World } from './world.test.support.js';

function worldOf(count: number): World {
  const world = new World();
  for (let index = 0; index < count; index += 1) world.add(`n${index}`);
  return world;
}

const under = (state: RolloutState): string[] =>
  state.nodes.filter(({ status }) => status === 'offered').map(({ node }) => node);

/** The groups of nodes in progress at the same time, if no node fails. */
function waves(world: World, rollout: RolloutPolicy): string[] {
  const seen: string[] = [];
  let state = world.begin(rollout);
  while (state.status === 'running') {
    seen.push(under(state).join(' '));
    world.at += 10;
    world.runs(...under(state));
    state = world.settle(state);
  }
  return [...seen, state.status];
}

t.test('the strategies, and how many nodes change at once', async (t) => {
  const table: readonly (readonly [RolloutPolicy, readonly string[]])[] = [
    [{}, ['n0', 'n1', 'n2', 'n3', 'n4', 'succeeded']],
    [{ strategy: 'batches', batch: 2 }, ['n0 n1', 'n2 n3', 'n4', 'succeeded']],
    [{ strategy: 'batches', batch: '50%' }, ['n0 n1', 'n2 n3', 'n4', 'succeeded']],
    [{ strategy: 'batches' }, ['n0', 'n1', 'n2', 'n3', 'n4', 'succeeded']],
    [{ strategy: 'batches', batch: 9 }, ['n0 n1 n2 n3 n4', 'succeeded']],
    [{ strategy: 'batches', batch: 3, maxUnavailable: 2 }, ['n0 n1', 'n2', 'n3 n4', 'succeeded']],
    [{ strategy: 'all-at-once' }, ['n0 n1 n2 n3 n4', 'succeeded']],
    [{ strategy: 'all-at-once', maxUnavailable: '40%' }, ['n0 n1', 'n2 n3', 'n4', 'succeeded']],
    [{ strategy: 'canary' }, ['n0', 'awaiting-promotion']],
    [{ strategy: 'canary', canary: { nodes: ['n3', 'n1'] } }, ['n1 n3', 'awaiting-promotion']],
    [{ strategy: 'canary', canary: { nodes: ['elsewhere'] } }, ['n0', 'awaiting-promotion']],
    [{ strategy: 'canary', canary: { nodes: '100%' } }, ['n0 n1 n2 n3 n4', 'succeeded']],
  ];
  for (const [rollout, expected] of table)
    t.same(waves(worldOf(5), rollout), expected, JSON.stringify(rollout));
});

t.test('nodes are ordered by site, then by what other services need, then by name', async (t) => {
  const world = new World();
  world.add('a', { site: 'paris', rank: 1 });
  world.add('b', { site: 'berlin', rank: 1 });
  world.add('c', { site: 'berlin' });
  world.add('d', { site: 'rome' });
  world.add('e', { site: 'paris' });
  t.same(waves(world, { order: ['berlin', 'paris'] }), ['c', 'b', 'e', 'a', 'd', 'succeeded']);
});

t.test('a canary waits for an operator, then the batches follow', async (t) => {
  const world = worldOf(5);
  let state = world.begin({ strategy: 'canary', batch: 2 });
  t.throws(() => world.ask(state, 'promote'), {
    code: 'failed_precondition',
    message: "The rollout of revision 2 is running: it isn't waiting for promotion",
  });
  world.runs('n0');
  state = world.settle(state);
  t.equal(attentionNotice(state, world.at + 59_000), undefined);
  world.at += 10 * deadline;
  t.match(attentionNotice(state, world.at), {
    code: 'rollout-awaiting-promotion',
    text: `The rollout of revision 2 has been waiting for promotion for ${(10 * deadline) / 60_000} min; 4 nodes are left`,
    actions: [
      { command: 'shoal rollout promote --revision 2' },
      { command: 'shoal rollout abort --revision 2' },
    ],
  });
  t.equal(world.settle(state), state);
  t.equal(
    rolloutView(state).message,
    'n0 runs it. Waiting for promotion. Promote it: shoal rollout promote --revision 2. Undo it: shoal rollout abort --revision 2.',
  );
  t.equal(rolloutView(state).promoteAt, null);
  state = world.ask(state, 'promote');
  t.same([state.status, under(state)], ['running', ['n1', 'n2']]);
  t.match(rolloutView(state).request, { what: 'promote', by: 'ann' });
  world.fails('n1');
  world.runs('n2');
  state = world.settle(state);
  world.runs('n0', 'n2');
  state = world.settle(state);
  t.match(state, { status: 'failed', undone: true });
  t.same(world.wanted, { n0: 1, n1: 1, n2: 1 }, 'the canary is also undone');
});

t.test('a canary is promoted automatically after being healthy for some time', async (t) => {
  const world = worldOf(3);
  let state = world.begin({ strategy: 'canary', canary: { promote: '10m' } });
  world.runs('n0');
  state = world.settle(state);
  t.equal(rolloutView(state).promoteAt, world.at + 600_000);
  world.at += 500_000;
  world.change('n0', { healthy: false });
  state = world.settle(state);
  t.match(rolloutView(state), {
    promoteAt: null,
    message: /The canary n0 is not healthy\. It continues automatically once/,
  });
  world.at += 500_000;
  t.equal(world.settle(state).status, 'awaiting-promotion');
  world.change('n0', { healthy: true });
  state = world.settle(state);
  t.equal(rolloutView(state).promoteAt, world.at + 600_000, 'the time starts again');
  world.at += 600_000;
  state = world.settle(state);
  t.same([state.status, under(state)], ['running', ['n1']]);
});

t.test("an offline node isn't chosen as the canary", async (t) => {
  const world = worldOf(3);
  world.change('n0', { presence: 'offline' });
  t.same(under(world.begin({ strategy: 'canary' })), ['n1']);
});

t.test("a canary whose nodes are all offline isn't promoted", async (t) => {
  const world = worldOf(3);
  world.change('n0', { presence: 'offline' });
  let state = world.begin({ strategy: 'canary', canary: { nodes: ['n0'] } });
  t.same([state.status, under(state)], ['running', []]);
  t.equal(rolloutView(state).message, 'The canary n0 is offline.');
  world.change('n0', { presence: 'connected' });
  state = world.settle(state);
  t.same(under(state), ['n0']);
});

t.test("a canary isn't promoted because all other nodes are offline", async (t) => {
  const world = worldOf(2);
  let state = world.begin({ strategy: 'canary' });
  world.runs('n0');
  world.change('n1', { presence: 'offline' });
  state = world.settle(state);
  t.same([state.status, world.wanted], ['awaiting-promotion', { n0: 2 }]);
  state = world.ask(state, 'pause');
  t.same([state.status, world.wanted], ['paused', { n0: 2 }]);
  state = world.ask(world.ask(state, 'resume'), 'promote');
  t.same([state.status, world.wanted], ['succeeded', { n0: 2, n1: 2 }]);
});

t.test("a canary that was removed isn't promoted by time alone", async (t) => {
  const world = worldOf(3);
  let state = world.begin({ strategy: 'canary', canary: { promote: '10m' } });
  world.nodes.delete('n0');
  state = world.settle(state);
  world.at += 3_600_000;
  state = world.settle(state);
  t.same([state.status, under(state)], ['awaiting-promotion', []]);
  t.match(rolloutView(state).message, /All canary nodes were removed/);
  t.same(under(world.ask(state, 'promote')), ['n1'], 'an operator can promote it');
});

t.test('maxUnavailable, if set, counts nodes that are down for other reasons', async (t) => {
  const world = worldOf(4);
  world.change('n3', { presence: 'offline', hash: 'old-n3' });
  let state = world.begin({ maxUnavailable: 1 });
  t.same(under(state), []);
  t.match(
    rolloutView(state).message,
    'n3 is unavailable, and at most 1 may be unavailable (rollout.maxUnavailable).',
  );
  t.same(under(world.begin()), ['n0'], "without maxUnavailable, it isn't counted");
  world.change('n3', { affected: false });
  t.same(under(world.settle(state)), ['n0'], 'nor is a node that runs none of the changed services');
  world.change('n3', { affected: true, presence: 'connected' });
  world.change('n2', { healthy: false });
  state = world.begin({ maxUnavailable: 1 });
  t.same(under(state), ['n2'], 'an unhealthy node goes first, because the change may fix it');
  world.runs('n2');
  state = world.settle(state);
  t.same(under(state), [], 'it is still unhealthy');
  world.change('n2', { healthy: true });
  t.same(under(world.settle(state)), ['n0']);
});

t.test('maxUnavailable counts drained nodes, and says so', async (t) => {
  const world = worldOf(4);
  world.change('n3', { drained: true, hash: 'old-n3' });
  let state = world.begin({ maxUnavailable: 1 });
  t.same(under(state), []);
  t.match(
    rolloutView(state).message,
    'n3 is drained by an operator, and at most 1 may be unavailable (rollout.maxUnavailable).',
  );
  world.change('n2', { presence: 'offline', hash: 'old-n2' });
  t.match(
    rolloutView(world.settle(state)).message,
    'n2 is unavailable, n3 is drained by an operator, and at most 1',
  );
  t.same(under(world.begin({ maxUnavailable: 3 })), ['n0']);
  world.change('n2', { presence: 'connected' });
  world.change('n3', { drained: false });
  t.same(under(world.settle(state)), ['n0'], 'no longer drained');
  world.change('n3', { drained: true, hash: 'new-n3' });
  state = world.begin({ maxUnavailable: 1 });
  t.same(under(state), ['n3'], 'a node that gets no requests goes first');
});

t.test('nodes are undone in batches, without waiting for offline ones', async (t) => {
  const world = worldOf(6);
  let state = world.begin({ strategy: 'batches', batch: 2 });
  for (let round = 0; round < 2; round += 1) {
    world.runs(...under(state));
    state = world.settle(state);
  }
  world.change('n3', { presence: 'offline' });
  world.fails('n4');
  state = world.settle(state);
  t.same(
    world.wanted,
    { n0: 1, n1: 2, n2: 2, n3: 1, n4: 1, n5: 1 },
    'n5 is in progress, n0 is the second one, and n3 is undone when it reconnects',
  );
  world.runs('n5');
  state = world.settle(state);
  t.same(world.wanted, { n0: 1, n1: 1, n2: 2, n3: 1, n4: 1, n5: 1 });
  world.runs('n0', 'n1');
  state = world.settle(state);
  t.equal(state.status, 'undoing');
  world.runs('n2');
  state = world.settle(state);
  t.match(state, { status: 'failed', undone: true });
  t.match(rolloutView(state).message, /n3 is not restored yet \(offline nodes: on reconnecting\)/);
  world.change('n3', { presence: 'connected' });
  world.at += 10 * deadline;
  world.runs('n3');
  state = world.settle(state);
  t.equal(statuses(state)['n3'], 'undone');
});

t.test('a node whose undo fails is named, and the undo can be requested again', async (t) => {
  const world = worldOf(3);
  let state = world.begin();
  world.runs('n0');
  state = world.settle(state);
  world.fails('n1');
  state = world.settle(state);
  world.fails('n0');
  state = world.settle(state);
  t.match(state, { status: 'failed', undone: false });
  t.same(statuses(state), { n0: 'failed', n1: 'failed', n2: 'untouched' });
  t.match(rolloutView(state).message, /Undo its changes: shoal rollout abort/);
  const attempt = world.targets.get('n0')?.attempt ?? 0;
  state = world.ask(state, 'abort');
  t.equal(world.targets.get('n0')?.attempt, attempt + 1);
  world.runs('n0');
  state = world.settle(state);
  t.match(state, { status: 'failed', undone: true });
});

t.test(
  'a paused rollout finishes the nodes in progress, starts no others, and still undoes failures',
  async (t) => {
    const world = worldOf(3);
    let state = world.ask(world.begin(), 'pause');
    t.match(
      rolloutView(state).message,
      /^ann paused it at .*\. n0 is still in progress\. Resume it: shoal rollout resume --revision 2\.$/,
    );
    world.runs('n0');
    state = world.settle(state);
    t.same([state.status, statuses(state)], ['paused', { n0: 'succeeded', n1: 'pending', n2: 'pending' }]);
    t.throws(() => world.ask(state, 'pause'), {
      code: 'failed_precondition',
      message:
        /^The rollout of revision 2 is paused \(ann paused it at 1970-.*\): there is nothing to pause$/,
    });
    t.throws(() => world.ask(state, 'promote'), {
      code: 'failed_precondition',
      message: /isn't waiting for promotion/,
    });
    state = world.ask(state, 'resume');
    t.same(under(state), ['n1']);
    t.throws(() => world.ask(state, 'resume'), { code: 'failed_precondition' });
    state = world.ask(state, 'pause');
    world.fails('n1');
    state = world.settle(state);
    t.equal(state.status, 'undoing');
    t.throws(() => world.ask(state, 'pause'), { code: 'failed_precondition' });
  },
);

t.test('abort undoes the changes, or leaves the nodes alone with keep', async (t) => {
  const world = worldOf(4);
  let state = world.begin({ strategy: 'batches', batch: 2 });
  world.runs('n0');
  state = world.ask(world.settle(state), 'abort');
  t.same(
    [state.status, statuses(state)],
    ['undoing', { n0: 'undoing', n1: 'undoing', n2: 'untouched', n3: 'untouched' }],
  );
  t.match(rolloutView(state).message, /^ann aborted it at/);
  t.throws(() => world.ask(state, 'abort'), { code: 'failed_precondition', message: /already being undone/ });
  world.runs('n0', 'n1');
  state = world.settle(state);
  t.match(state, { status: 'aborted', undone: true });
  t.throws(() => world.ask(state, 'abort'), { code: 'failed_precondition' });
  t.same(under(world.ask(state, 'retry')), ['n0', 'n1']);

  const kept = worldOf(4);
  let left = kept.begin({ strategy: 'batches', batch: 2 });
  kept.runs('n0');
  left = kept.ask(kept.settle(left), 'abort', true);
  t.same(
    [left.status, statuses(left)],
    ['aborted', { n0: 'succeeded', n1: 'offered', n2: 'untouched', n3: 'untouched' }],
  );
  kept.runs('n1');
  left = kept.settle(left);
  t.equal(statuses(left)['n1'], 'succeeded');
  t.same(kept.wanted, { n0: 2, n1: 2 });
  t.throws(() => kept.ask(left, 'abort', true), { code: 'failed_precondition', message: /it has ended/ });
});

t.test('abort with keep also ends an undo, and the remaining nodes keep the revision', async (t) => {
  const world = worldOf(4);
  let state = world.begin();
  for (const name of ['n0', 'n1']) {
    world.runs(name);
    state = world.settle(state);
  }
  world.fails('n2');
  state = world.ask(world.settle(state), 'abort', true);
  t.same(
    [state.status, statuses(state)],
    ['aborted', { n0: 'undoing', n1: 'succeeded', n2: 'failed', n3: 'untouched' }],
  );
  world.runs('n0');
  t.equal(statuses(world.settle(state))['n0'], 'undone');
});

t.test('peers change one at a time, also when they roll back', async (t) => {
  const withPeers = (): World => {
    const world = worldOf(5);
    for (const name of ['n0', 'n1', 'n3']) world.change(name, { peerServices: ['db'] });
    return world;
  };
  t.same(waves(withPeers(), { strategy: 'all-at-once' }), ['n0 n2 n4', 'n1', 'n3', 'succeeded']);

  const world = withPeers();
  let state = world.begin({ strategy: 'all-at-once' });
  for (const wave of [['n0', 'n2', 'n4'], ['n1']]) {
    world.runs(...wave);
    state = world.settle(state);
  }
  world.fails('n3');
  const returning = (): string[] =>
    [...world.targets.values()].filter(({ undo }) => undo).map(({ node }) => node);
  state = world.settle(state);
  t.same(returning().sort(), ['n0', 'n2', 'n3', 'n4']);
  world.runs('n0');
  world.settle(state);
  t.ok(returning().includes('n1'));
});

t.test("a database's users wait for its first node, also within a batch", async (t) => {
  const world = worldOf(3);
  world.change('n0', { rank: 1 });
  for (const name of ['n1', 'n2']) world.change(name, { peerServices: ['db'] });
  t.match(waves(world, { strategy: 'all-at-once' }), [/^n1$/, /^(n0 n2|n2 n0)$/, 'succeeded']);
});

t.test("nodes that don't serve go first, so that the last one that does can restart", async (t) => {
  const world = worldOf(3);
  world.change('n1', { drainsItself: true });
  world.change('n2', { healthy: false });
  t.same(waves(world, {}), ['n1', 'n2', 'n0', 'succeeded']);
});

t.test("a canary that promotes itself can wait for its turn, and that time doesn't count", async (t) => {
  const world = worldOf(2);
  const begun = world.begin({ strategy: 'canary', canary: { promote: '1m' }, deadline: '10m' });
  world.runs('n0');
  const canary = world.settle(begun);
  world.at += 60_000;
  const { state: promoted, targets } = advance(canary, world.observation);
  t.same([promoted.promoted, targets], [true, []]);
  const waiting = withTurn(promoted, 'Queued', world.at);
  world.at += 3_600_000;
  t.match(rolloutView(world.settle(waiting)), { status: 'running', message: 'Queued.', deadlineAt: null });
  const next = world.settle(withTurn(waiting, '', world.at));
  t.same([under(next), next.deadlineAt], [['n1'], world.at + 540_000]);
});
