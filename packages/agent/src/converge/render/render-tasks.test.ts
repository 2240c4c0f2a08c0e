import { execFileSync } from 'node:child_process';
import { parseSchedule } from '@shoal/common';
import { dueTimes } from '@shoal/common/due-times';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { calendarEvents } from './render-tasks.js';

t.test('timers fire when the controller expects a run', { skip: needs('systemd-analyze') }, async (t) => {
  const after = Date.parse('2027-03-20T00:00Z');
  const schedules = [
    '*/20 3 * * *',
    '30 2 * * *',
    '0 9 13 * fri',
    '5 4 */2 * sun',
    '0 0 31 * *',
    '@weekly',
    '7 23 * nov 1-5',
  ];
  for (const text of schedules)
    for (const zone of ['UTC', 'Europe/Berlin', 'America/St_Johns']) {
      const args = [
        'calendar',
        '--iterations=20',
        `--base-time=@${after / 1000}`,
        ...calendarEvents(text, zone),
      ];
      const shown = execFileSync('systemd-analyze', args, {
        encoding: 'utf8',
        env: { ...process.env, TZ: 'UTC' },
      });
      const fired = [...shown.matchAll(/\w{3} (\S+ \S+) UTC\n\s+From now/g)].map(([, time]) =>
        Date.parse(`${time}Z`),
      );
      const first = [...new Set(fired)].sort((a, b) => a - b).slice(0, 20);
      const schedule = parseSchedule(text);
      t.equal(first.length, 20);
      t.strictSame(
        typeof schedule === 'string' ? schedule : [...dueTimes(schedule, zone, after, first.at(-1) ?? 0)],
        first,
        `${text} ${zone}`,
      );
    }
});
