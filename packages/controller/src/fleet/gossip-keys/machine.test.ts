import t from 'tap';
import type { KeyHolder } from '../nodes/key-holder.js';
import {
  abortRotation,
  advance,
  beginRotation,
  firstRing,
  forgetRemoval,
  ignoreNodes,
  nextDeadline,
  noteRemoval,
  withKey,
} from './machine.js';
import type { KeyRing } from './ring.js';
import { findKey, installKey, removeKey, useKey } from './single-steps.js';
import { gossipKeysView } from './view.js';
import { describeWaits, rotationWaits } from './waits.js';

const by = { name: 'ann', door: 'grpc' } as const;
const settleMs = 10_000;

/** Members controlled by the test, a clock, and keys named k1, k2, ... */
class World {
  at = 1000;
  ring: KeyRing = firstRing('old0', 500);
  readonly members = new Map<string, KeyHolder>();
  #made = 0;
  readonly newKey = (): string => {
    this.#made += 1;
    return `new${this.#made}`;
  };

  constructor(...names: string[]) {
    for (const name of ['controller', ...names]) this.holds(name, 'old0');
  }

  /** A member reports these keys, the primary one first; none: it reports nothing. */
  holds(name: string, ...held: string[]): void {
    const [primary] = held;
    const keys = primary === undefined ? null : { primary, held };
    const enrolledAt = this.members.get(name)?.enrolledAt ?? 1;
    this.members.set(name, { presence: 'connected', enrolledAt, keys });
  }

  away(name: string, presence: 'away' | 'offline' = 'away'): void {
    const holder = this.members.get(name);
    if (holder !== undefined) this.members.set(name, { ...holder, presence });
  }

  /** Every connected member reports these keys. */
  all(...held: string[]): void {
    for (const [name, { presence }] of this.members) if (presence === 'connected') this.holds(name, ...held);
  }

  get seen(): { at: number; members: Map<string, KeyHolder> } {
    return { at: this.at, members: this.members };
  }

  begin(...ignored: string[]): void {
    this.ring = beginRotation(this.ring, { at: this.at, by, reason: '', ignored, newKey: this.newKey });
  }

  /** Advances as far as possible, and returns stage and keys. */
  settle(): string {
    for (;;) {
      const next = advance(this.ring, this.seen, { settleMs, newKey: this.newKey });
      if (next === this.ring) return this.summary;
      this.ring = JSON.parse(JSON.stringify(next)) as KeyRing;
    }
  }

  get summary(): string {
    const keys = this.ring.keys.map(({ fingerprint }) => fingerprint).join();
    return `${this.ring.rotation?.stage ?? 'none'} ${keys}`;
  }

  get waits(): string {
    return describeWaits(rotationWaits(this.ring, this.seen));
  }
}

t.test('a rotation continues once every member has reported that it is ready', async (t) => {
  const world = new World('a', 'b');
  t.equal(world.settle(), 'none old0', 'no rotation starts automatically');
  world.begin();
  t.equal(world.settle(), 'installing old0,new1');
  world.holds('controller', 'old0', 'new1');
  world.holds('a', 'old0', 'new1');
  t.equal(world.settle(), 'installing old0,new1');
  t.equal(world.waits, "b doesn't have the key");
  world.holds('b', 'old0', 'new1');
  t.equal(world.settle(), 'using new1,old0');
  t.equal(world.waits, 'controller uses another key, a uses another key, b uses another key');
  world.all('new1', 'old0');
  t.equal(world.settle(), 'using new1,old0', 'messages in transit still need the old key');
  t.equal(nextDeadline(world.ring, settleMs), world.at + settleMs);
  world.at += settleMs - 1;
  t.equal(world.settle(), 'using new1,old0');
  world.at += 1;
  t.equal(world.settle(), 'removing new1');
  t.match(world.waits, /controller still has the old key/);
  world.all('new1');
  t.equal(world.settle(), 'done new1');
  t.match(world.ring, {
    keys: [{ fingerprint: 'new1', createdAt: 1000, primarySince: 1000 }],
    rotation: { id: 1, from: 'old0', to: 'new1', endedAt: world.at },
  });
  world.begin();
  t.equal(world.ring.rotation?.id, 2);
});

t.test(
  'a rotation waits for an offline or silent member until it returns, is ignored or is removed',
  async (t) => {
    const world = new World('a', 'b', 'c');
    world.away('a', 'offline');
    world.away('b');
    world.begin('b');
    world.settle();
    world.all('old0', 'new1');
    world.holds('c');
    t.equal(world.settle(), 'installing old0,new1');
    t.equal(world.waits, "a is offline, c doesn't report its keys");
    world.holds('c', 'old0', 'new1');
    world.ring = ignoreNodes(world.ring, ['a']);
    t.equal(world.settle(), 'using new1,old0');
    world.all('new1', 'old0');
    world.settle();
    world.at += settleMs / 2;
    world.holds('a', 'old0');
    t.equal(world.settle(), 'using new1,old0');
    t.equal(world.waits, 'a uses another key', 'it waits for nodes that are back, even if they were ignored');
    t.equal(nextDeadline(world.ring, settleMs), undefined);
    world.holds('a', 'new1', 'old0');
    world.settle();
    world.at += settleMs - 1;
    t.equal(world.settle(), 'using new1,old0', 'the waiting time starts again');
    world.at += 1;
    t.equal(world.settle(), 'removing new1');
    world.away('a');
    world.away('c');
    world.all('new1');
    t.equal(world.settle(), 'removing new1');
    t.equal(world.waits, 'c is offline');
    world.away('c', 'offline');
    t.equal(world.settle(), 'done new1', "members that remove the old key later don't matter");
    t.same(world.ring.rotation?.ignored, ['a', 'b']);

    const silent = new World('a');
    silent.holds('a');
    silent.begin();
    silent.holds('controller', 'old0', 'new1');
    t.equal(silent.settle(), 'installing old0,new1');
    silent.ring = ignoreNodes(silent.ring, ['a']);
    t.equal(silent.settle(), 'using new1,old0', "an old version that doesn't report can be ignored");

    const other = new World('a');
    other.away('a');
    other.begin();
    other.all('old0', 'new1');
    t.equal(other.settle(), 'installing old0,new1');
    other.members.delete('a');
    t.equal(other.settle(), 'using new1,old0');
  },
);

t.test('the old key is removed even if the clock is set back', async (t) => {
  const world = new World('a');
  world.begin();
  world.all('old0', 'new1');
  world.settle();
  world.all('new1', 'old0');
  world.settle();
  world.at -= 500_000;
  world.settle();
  world.at += settleMs;
  t.equal(world.settle(), 'removing new1');
});

t.test('only one rotation runs at a time, and it can be aborted until it removes the old key', async (t) => {
  const world = new World('a');
  t.throws(() => abortRotation(world.ring, 1), { code: 'failed_precondition', message: /No rotation/ });
  t.throws(() => ignoreNodes(world.ring, ['a']), { code: 'failed_precondition' });
  world.begin();
  t.throws(() => world.begin(), { code: 'conflict', message: /Rotation 1 .* in progress \(installing\)/ });
  t.throws(() => installKey(world.ring, 1, world.newKey), { code: 'conflict' });
  world.ring = abortRotation(noteRemoval(world.ring, { node: 'x', enrolledAt: 1, by }), 7);
  t.equal(world.settle(), 'aborted old0,new1', 'both keys stay');
  world.begin();
  world.all('old0', 'new1', 'new2');
  t.equal(world.settle(), 'using new2,old0,new1');
  world.all('new2', 'old0', 'new1');
  world.settle();
  world.at += settleMs;
  t.equal(world.settle(), 'removing new2', 'keys from an aborted rotation are removed, too');
  t.throws(() => abortRotation(world.ring, 1), {
    code: 'failed_precondition',
    message: /can no longer be aborted/,
  });
});

t.test('a completed removal starts exactly one rotation', async (t) => {
  const world = new World('a', 'b', 'c');
  const removal = (node: string) => ({ node, enrolledAt: 1, by });
  world.ring = noteRemoval(world.ring, removal('a'));
  t.equal(world.settle(), 'none old0');
  t.same(forgetRemoval(world.ring, removal('a')).removals, []);
  world.members.delete('a');
  t.equal(world.settle(), 'installing old0,new1');
  t.match(world.ring, { removals: [], rotation: { reason: 'node a removed', by } });
  // Two more during the rotation. One rejoins with the same name, but is another node, and the old one knows
  // the keys.
  world.ring = noteRemoval(noteRemoval(world.ring, removal('b')), removal('c'));
  world.ring = noteRemoval(world.ring, removal('c'));
  world.members.delete('c');
  world.members.set('b', { presence: 'connected', enrolledAt: 2, keys: { primary: 'old0', held: ['old0'] } });
  world.all('old0', 'new1');
  world.settle();
  world.all('new1', 'old0');
  world.settle();
  world.at += settleMs;
  world.settle();
  world.all('new1');
  t.equal(world.settle(), 'installing new1,new2', 'the next rotation starts automatically');
  t.match(world.ring, { removals: [], rotation: { id: 2, reason: 'nodes b, c removed' } });
});

t.test('single steps are refused if they would cut off a member', async (t) => {
  const world = new World('a', 'b');
  world.ring = installKey(world.ring, 2, world.newKey);
  t.equal(world.summary, 'none old0,new1');
  t.equal(findKey(world.ring, 'new'), 'new1');
  t.throws(() => findKey(world.ring, 'x'), { code: 'not_found' });
  t.throws(() => findKey(world.ring, ''), { code: 'invalid_input', message: /Several/ });
  world.holds('controller', 'old0', 'new1');
  world.away('b');
  const use = (...ignored: string[]): KeyRing => useKey(world.ring, 'new1', world.seen, ignored);
  t.throws(() => use(), {
    code: 'failed_precondition',
    message: /a doesn't have the key, b is offline/,
    hint: /--ignore b/,
  });
  world.holds('a', 'old0', 'new1');
  world.ring = use('b');
  t.equal(world.summary, 'none new1,old0');
  t.equal(use(), world.ring, 'it is already in use');
  const remove = (key: string, ...ignored: string[]): KeyRing =>
    removeKey(world.ring, key, world.seen, { ignored, settleMs });
  t.throws(() => remove('new1'), { code: 'failed_precondition', message: /is the primary key/ });
  t.throws(() => remove('old0', 'b'), { message: /still needed: controller uses another key/ });
  world.all('new1', 'old0');
  t.throws(() => remove('old0', 'b'), { message: /in transit/, hint: 'Try again in 10 s.' });
  world.at += settleMs;
  t.throws(() => remove('old0'), { message: /b is offline/ });
  world.ring = remove('old0', 'b');
  t.equal(world.summary, 'none new1');
  for (const key of ['x', 'y', 'z']) world.ring = withKey(world.ring, key, 1);
  t.throws(() => installKey(world.ring, 3, world.newKey), { code: 'resource_exhausted' });
});

t.test('the view counts reported keys, including removed ones', async (t) => {
  const world = new World('a', 'b');
  world.begin();
  world.holds('a', 'old0', 'new1');
  world.holds('b', 'gone', 'old0');
  t.match(gossipKeysView(world.ring, world.seen), {
    members: 3,
    keys: [
      { fingerprint: 'old0', state: 'primary', createdAt: 500, primarySince: 500, heldBy: 3, usedBy: 2 },
      { fingerprint: 'new1', state: 'installed', primarySince: null, heldBy: 1, usedBy: 0 },
      { fingerprint: 'gone', state: 'removed', createdAt: null, heldBy: 1, usedBy: 1 },
    ],
    rotation: {
      stage: 'installing',
      ready: 1,
      members: 3,
      waitingFor: [
        { member: 'controller', why: 'lacks-new' },
        { member: 'b', why: 'lacks-new' },
      ],
    },
  });
  world.ring = ignoreNodes(world.ring, ['b']);
  world.away('b');
  const { rotation } = gossipKeysView(world.ring, world.seen);
  t.match(
    rotation,
    { ready: 1, members: 2, waitingFor: [{ member: 'controller' }] },
    "b isn't counted as ready",
  );
});
