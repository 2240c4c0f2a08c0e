import t from 'tap';
import type { Condition } from '../../records/feature/condition.js';
import { type Alert, isActive, trackAlerts } from './track-alerts.js';

const web: Condition = {
  code: 'errors-high',
  subject: { kind: 'service', name: 'web' },
  text: 'Service web: 9 % of requests fail',
  nodes: ['web2'],
};
const minute = 60_000;

/** The alerts after each second in which the condition held or not. */
function run(seconds: readonly (readonly [from: number, to: number, holds: boolean])[]): readonly Alert[] {
  let alerts: readonly Alert[] = [];
  for (const [from, to, holds] of seconds) {
    for (let now = from * 1000; now < to * 1000; now += 1000) {
      alerts = trackAlerts(alerts, holds ? [web] : [], { now, afterMs: 30_000 });
    }
  }
  return alerts;
}

t.test('an alert begins at once, and is due when it has lasted', async (t) => {
  t.match(run([[10, 11, true]]), [{ ...web, since: 10_000, isDue: false, endedAt: null }]);
  t.match(run([[10, 40, true]]), [{ isDue: false }]);
  t.match(run([[10, 41, true]]), [{ isDue: true }]);
  const short = run([
    [10, 15, true],
    [15, 60, false],
  ]);
  t.match(short, [{ isDue: false, endedAt: null }], 'a short problem is never sent');
});

t.test('an alert ends when it has been good for a minute', async (t) => {
  const good = (to: number) =>
    run([
      [0, 40, true],
      [40, to, false],
    ]);
  t.match(good(99), [{ endedAt: null }]);
  t.match(good(100), [{ since: 0, seenAt: 39_000, endedAt: 99_000 }]);
  t.strictSame(good(99 + 3600 + 1), [], 'and is forgotten after an hour');
  const flapping = run([
    [0, 40, true],
    [40, 90, false],
    [90, 91, true],
    [91, 140, false],
  ]);
  t.match(flapping, [{ since: 0, endedAt: null }]);
  t.equal(flapping.length, 1);
});

t.test('an alert that keeps returning ends later each time', async (t) => {
  let alerts: readonly Alert[] = [];
  let now = 0;
  const lengths: number[] = [];
  for (let round = 0; round < 7; round += 1) {
    alerts = trackAlerts(alerts, [web], { now, afterMs: 0 });
    const begun = now;
    while (alerts.some(isActive)) {
      now += minute;
      alerts = trackAlerts(alerts, [], { now, afterMs: 0 });
    }
    lengths.push((now - begun) / minute);
  }
  t.strictSame(lengths, [1, 2, 4, 8, 16, 30, 30]);
});

t.test('there is a limit of alerts at once', async (t) => {
  const many = Array.from({ length: 3000 }, (_, index) => ({
    ...web,
    subject: { kind: 'node', name: `n${index}` } as const,
  }));
  t.equal(trackAlerts([], many, { now: 0, afterMs: 0 }).length, 500);
});
