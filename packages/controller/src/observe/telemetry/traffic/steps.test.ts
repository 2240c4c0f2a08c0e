import t from 'tap';
import { stepFor, stepsIn } from './steps.js';
import { dayMs, hourMs, minuteMs, start } from './traffic.test.support.js';

t.test('steps have lengths that people can read', async (t) => {
  const quarterHour = 15 * minuteMs;
  t.equal(stepFor(quarterHour, 90), 10_000);
  t.equal(stepFor(quarterHour, 40), 30_000);
  t.equal(stepFor(dayMs, 90), 20 * minuteMs);
  t.equal(stepFor(90 * dayMs, 90), dayMs);
  t.equal(stepFor(90 * dayMs, 1), 90 * dayMs);
  t.equal(stepFor(0, 10), 10_000);
});

t.test('a range has at most as many steps as requested', async (t) => {
  for (const range of [0, 5000, 15 * minuteMs, hourMs, 7 * hourMs, dayMs, 33 * dayMs]) {
    for (const points of [1, 7, 90]) {
      for (const until of [start, start + 1, start + 3_456_789]) {
        const stepMs = stepFor(range, points);
        const steps = stepsIn(until - range, until, stepMs, until);
        const count = (steps.until - steps.since) / stepMs;
        t.ok(Number.isInteger(count) && count >= 1 && count <= points, `${range} ${points}: ${count}`);
        t.equal(steps.since % stepMs, 0);
      }
    }
  }
});

t.test('a step that has just begun is left out', async (t) => {
  const range = (now: number) => stepsIn(now - minuteMs, now, 10_000, now - 500);
  t.equal(range(start + 2000).until, start);
  t.equal(range(start + 3000).until, start + 10_000);
});
