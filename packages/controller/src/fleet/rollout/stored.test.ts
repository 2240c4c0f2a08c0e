import t from 'tap';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { keepTime } from './clock.js';
import { policyOf } from './policy.js';
import { beginRollout, type RolloutState } from './state.js';
import { listRollouts, listStatuses, readRollout, rolloutWrites } from './stored.js';
import { deadline, World } from './world.test.support.js';

t.test('a rollout is read as it was stored, and only changed nodes are written', async (t) => {
  const store = new MemoryStore();
  const world = new World();
  for (const name of ['a', 'b', 'c']) world.add(name);
  const first = world.begin();
  await store.transact({ writes: rolloutWrites(undefined, first) });
  t.same((await readRollout(store, 2))?.value, first);
  world.runs('a');
  const second = world.settle(first);
  const writes = rolloutWrites(first, second);
  t.same(
    writes.map(({ key }) => key),
    [keys.rollout(2), `${keys.rolloutNodes(2)}a`, `${keys.rolloutNodes(2)}b`],
  );
  await store.transact({ writes });
  t.same((await readRollout(store, 2))?.value, second);
  world.nodes.delete('b');
  const third = world.settle(second);
  await store.transact({ writes: rolloutWrites(second, third) });
  t.same((await readRollout(store, 2))?.value, third, 'a removed node is deleted from the store');
  const other = beginRollout({ revision: 3, from: 2, at: 5, policy: policyOf() });
  await store.transact({ writes: rolloutWrites(undefined, other) });
  t.same(await listRollouts(store, 5), [other, third]);
  t.same(await listStatuses(store, 2), [{ status: other.status }, { status: third.status }]);
  t.equal(await readRollout(store, 4), undefined);
});

t.test("times are adjusted when the wall clock is set, and downtime of the host doesn't count", (t) => {
  const world = new World();
  world.add('a');
  const policy = { strategy: 'canary', deadline: '10m', canary: { promote: '5m' } } as const;
  const state = world.begin(policy);
  const first = keepTime(state, { at: world.at, elapsed: 70_000, boot: 'one' });
  t.same({ ...first, clock: null }, state, 'from then on they are kept');
  const offsets = (kept: RolloutState, at: number): unknown => [
    (kept.deadlineAt ?? 0) - at,
    (kept.nodes[0]?.deadlineAt ?? 0) - at,
  ];
  const due = [600_000, deadline];
  t.same(offsets(first, world.at), due);
  const later = { at: world.at + 20_000, elapsed: 90_000, boot: 'one' };
  t.equal(keepTime(first, later), first, 'time passes');
  for (const jump of [-86_400_000, 86_400_000, -5000]) {
    const set = keepTime(first, { ...later, at: later.at + jump });
    t.same(
      offsets(set, later.at + jump),
      due.map((ms) => ms - 20_000),
      `set by ${jump}`,
    );
    t.equal(keepTime(set, { ...later, at: later.at + jump + 1000, elapsed: 91_000 }), set, 'once');
  }
  t.equal(keepTime(first, { ...later, at: later.at + 1500 }), first, "small corrections aren't a jump");
  const rebooted = { at: world.at + 3_600_000, elapsed: 20_000, boot: 'two' };
  t.same(offsets(keepTime(first, rebooted), rebooted.at), due);
  const paused = keepTime(world.ask(first, 'pause'), { ...later, at: later.at + 86_400_000 });
  t.equal((paused.pausedAt ?? 0) - world.at, 86_400_000);
  t.end();
});
