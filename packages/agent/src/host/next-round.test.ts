import t from 'tap';
import { untilNextRound } from './next-round.js';

t.test('checks that began at different times are due together', async (t) => {
  const dueAt = [4000, 4001, 4700, 5990].map((now) => now + untilNextRound(2000, now));
  t.strictSame(dueAt, [6000, 6000, 6000, 6000]);
});

t.test('a timer that fires a moment early doesn’t check twice', async (t) => {
  t.equal(untilNextRound(2000, 3999), 2001);
});

t.test('no interval means no wait', async (t) => {
  t.equal(untilNextRound(0, 3999), 0);
});
