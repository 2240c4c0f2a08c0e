import { t } from 'tap';
import type { Member } from '../roster/roster.js';
import { chooseSuccessor } from './successor.js';

/** The controllers c1 to c4, which run without problems except for these changes. */
function members(changes: Record<string, Partial<Member>> = {}): Member[] {
  return ['c1', 'c2', 'c3', 'c4'].map(
    (name) => ({ name, alive: true, clockOffsetMs: 0, ...changes[name] }) as Member,
  );
}
const dead = { alive: false };

t.test('the next controller by name succeeds the leader', async (t) => {
  t.equal(chooseSuccessor(members(), 'c2'), 'c3');
  t.equal(chooseSuccessor(members(), 'c4'), 'c1');
  t.equal(chooseSuccessor(members(), 'c2', 'c1'), 'c1', 'unless another one is named');
});

t.test("a leader never hands over to a controller that isn't running", async (t) => {
  t.equal(chooseSuccessor(members({ c3: dead }), 'c2'), 'c4');
  t.throws(() => chooseSuccessor(members({ c3: dead }), 'c2', 'c3'), {
    message: "Controller c3 isn't running, so c2 keeps leading",
  });
  t.throws(() => chooseSuccessor(members({ c1: dead, c3: dead, c4: dead }), 'c2'), {
    message: 'No other controller is running, so c2 keeps leading',
  });
});

t.test('a controller with a wrong clock comes after others, and one that failed to lead last', async (t) => {
  const troubled = { c2: { problem: 'disk full' }, c3: { clockOffsetMs: 60_000 } };
  t.equal(chooseSuccessor(members(troubled), 'c1'), 'c4');
  t.equal(chooseSuccessor(members({ ...troubled, c4: dead }), 'c1'), 'c3');
});
