import { mostSigningKeys } from '@shoal/common';
import t from 'tap';
import { type KeySet, versionOf } from './key-set.js';
import {
  advance,
  firstSet,
  holdsUp,
  publish,
  rejoin,
  replaceAll,
  rotatesAt,
  withSettings,
} from './machine.js';
import { keyNamed, minute, running, settings, statesOf } from './sets.test.support.js';

const first = firstSet('login', settings, keyNamed('a'));
const published = publish(first, keyNamed('b', 1), 1);
const offline = { current: 'a', serves: null };

/** The set after all nodes have confirmed it at each of these minutes. */
function after(set: KeySet, ...minutes: number[]): KeySet {
  return minutes.reduce((known, at) => advance(known, [running(known)], at * minute), set);
}

t.test('each wait begins when the last node has confirmed', async (t) => {
  t.equal(advance(published, [running(published), running(first)], 99 * minute), published);
  t.equal(statesOf(after(published, 100, 104)), 'a current, b next');
  const switched = after(published, 100, 105);
  t.equal(statesOf(switched), 'a previous, b current');
  t.equal(advance(switched, [running(published)], 999 * minute), switched, 'a node still signs with a');
  t.equal(statesOf(after(switched, 200, 259)), 'a previous, b current');
  t.match(after(switched, 200, 260), { keys: { length: 1 }, history: [{ kid: 'a', state: 'removed' }] });
  t.equal(versionOf(after(published, 100)), versionOf(published), 'confirmations are no new version');
});

t.test('an offline node holds up a step that is due', async (t) => {
  const waiting = after(published, 1);
  t.strictSame(
    [2, 6].map((at) => holdsUp(waiting, offline, at * minute)),
    [false, true],
  );
  t.equal(advance(waiting, [offline], 99 * minute), waiting);
  t.notOk(holdsUp(first, offline, 0));
});

t.test('the wait begins again if a node stops serving the new key', async (t) => {
  const lost = advance(after(published, 1), [running(first)], 2 * minute);
  t.equal(statesOf(after(lost, 3, 7)), 'a current, b next');
});

t.test("lower settings don't shorten the waits for what was handed out", async (t) => {
  const lowered = withSettings(first, { ...settings, cacheMs: 0, tokenMs: 0 }, 0);
  const rotating = publish(lowered, keyNamed('b'), 0);
  t.equal(statesOf(after(rotating, 0, 4)), 'a current, b next');
  t.equal(statesOf(after(rotating, 0, 5, 5, 64)), 'a previous, b current');
});

t.test('the schedule and another algorithm start a rotation, while there is room', async (t) => {
  t.equal(rotatesAt(first), null);
  t.equal(rotatesAt(withSettings(first, { ...settings, rotateEveryMs: 60 * minute }, 5)), 60 * minute);
  t.equal(rotatesAt(withSettings(first, { ...settings, algorithm: 'ES256' }, 5)), 0);
  t.equal(publish(published, keyNamed('c'), 2), published);
  let set = firstSet('login', { ...settings, cacheMs: 0, rotateEveryMs: 1 }, keyNamed('a'));
  for (let n = 0; n < 40; n += 1) set = after(publish(set, keyNamed(`k${n}`), 0), 0);
  t.strictSame([set.keys.length, rotatesAt(set)], [mostSigningKeys, null]);
});

t.test('a change of the algorithm that is rolled back drops its new key', async (t) => {
  const changed = withSettings(first, { ...settings, algorithm: 'ES256' }, 1);
  const rotating = publish(changed, { ...keyNamed('b', 1), algorithm: 'ES256' }, 1);
  t.equal(withSettings(rotating, changed.settings, 2), rotating);
  const undone = withSettings(rotating, settings, 2);
  t.equal(statesOf(after(undone, 1, 6)), 'a current');
  t.match(undone, { serial: rotating.serial + 1, history: [{ kid: 'b', state: 'removed' }] });
  t.equal(rotatesAt(undone), null);
  t.equal(statesOf(rejoin(rotating, undone)), 'a current', 'a restore does not bring it back');
  const own = after(publish(undone, keyNamed('x', 9), 9), 10, 15);
  t.match(statesOf(rejoin(own, after(rotating, 1, 6))), /b current/, 'unless it signs on the nodes');
});

t.test('a leak replaces all keys', async (t) => {
  const replaced = replaceAll(published, keyNamed('c'), 9);
  t.equal(statesOf(replaced), 'c current');
  t.match(replaced.history, [
    { kid: 'b', state: 'revoked', retiredAt: null },
    { kid: 'a', state: 'revoked', retiredAt: 9 },
  ]);
  t.notOk(
    replaced.history.some((key) => 'certificate' in key),
    "leaked keys can't be exported",
  );
});

t.test('after a restore, the keys of the nodes win, whatever the controller did meanwhile', async (t) => {
  const copy = after(published, 1, 6);
  t.equal(versionOf(rejoin(first, copy)), versionOf(copy), 'nodes get no new version');
  t.equal(rejoin(copy, published), copy);
  const own = publish(first, keyNamed('x', 9), 9);
  t.equal(statesOf(rejoin(own, copy)), 'a previous, b current');
  t.equal(statesOf(rejoin(after(own, 10, 15), copy)), 'x previous, a previous, b current');
  t.match(rejoin({ ...published, serial: 9 }, copy), { serial: 10, keys: [{}, { state: 'current' }] });
  t.equal(
    statesOf(rejoin(published, replaceAll(copy, keyNamed('c', 9), 9))),
    'c current',
    'leaked keys stay away',
  );
});

t.test('keys that were revoked after a restore stay revoked', async (t) => {
  const restored = replaceAll(first, keyNamed('x', 999 * minute), 999 * minute);
  const copies = [published, after(published, 1, 6, 7, 67), replaceAll(published, keyNamed('c', 9), 9)];
  for (const copy of copies) t.strictSame(rejoin(restored, copy), { ...restored, serial: copy.serial + 1 });
  const later = publish(restored, keyNamed('y', 1000 * minute), 1000 * minute);
  t.equal(statesOf(rejoin(restored, later)), 'x current, y next', 'the copy knows of the revocation');
});
