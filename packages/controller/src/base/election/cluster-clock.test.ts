import { t } from 'tap';
import { ClusterClock } from './cluster-clock.js';

const right = Date.UTC(2030, 0, 1);
const ahead = 300_000;

/** The clock of `b`. `offsets`: how wrong each host is, in the order of joining. */
function clockOf(offsets: Record<string, number>) {
  const time = { passed: 0 };
  const wall = (name: string) => right + time.passed + (offsets[name] ?? 0);
  const clock = new ClusterClock(
    'b',
    () => wall('b'),
    () => time.passed,
  );
  clock.setVoters(Object.keys(offsets));
  for (const name of Object.keys(offsets)) clock.saw(name, wall(name));
  return { time, error: () => clock.now() - right - time.passed };
}

t.test('the majority decides, and in a tie the controller that joined first', async (t) => {
  t.equal(clockOf({ b: ahead, a: 0, c: 900 }).error(), 0);
  t.equal(clockOf({ a: ahead, b: 0, c: 0 }).error(), 0);
  t.equal(clockOf({ a: 0, b: -ahead }).error(), 0);
  t.equal(clockOf({ b: 0, a: ahead }).error(), 0);
  t.equal(clockOf({ a: 0, b: 2000, c: 0 }).error(), 2000, 'small differences are left alone');
});

t.test("the time doesn't jump when the host's clock does, or when that is corrected", async (t) => {
  const offsets = { a: 0, b: 0, c: 0 };
  const { error } = clockOf(offsets);
  offsets.b = ahead;
  t.equal(error(), 0);
  offsets.b = 0;
  t.equal(error(), 0);
});

t.test('a controller that is gone counts for a day', async (t) => {
  const { time, error } = clockOf({ a: 0, b: ahead });
  time.passed = 23 * 3_600_000;
  t.equal(error(), 0);
  time.passed = 25 * 3_600_000;
  t.equal(error(), ahead);
});
