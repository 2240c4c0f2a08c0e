import t from 'tap';
import { dueTimes } from './due-times.js';
import { isTimeZone, parseSchedule } from './schedule.js';

function times(text: string, timeZone: string, from: string, to: string): string[] | string {
  const schedule = parseSchedule(text);
  if (typeof schedule === 'string') return schedule;
  return [...dueTimes(schedule, timeZone, Date.parse(from), Date.parse(to))].map((at) =>
    new Date(at).toISOString().slice(5, 16),
  );
}

t.test('lists, ranges, steps and names are read as in cron', async (t) => {
  t.strictSame(parseSchedule('5,50/4 */12 1-3 JAN,dec fri-7'), {
    ...{ minutes: [5, 50, 54, 58], hours: [0, 12], days: [1, 2, 3], months: [1, 12] },
    ...{ weekdays: [0, 5, 6], isEitherDay: true },
  });
  t.strictSame(times('0 0 13 * fri', 'UTC', '2027-01-01', '2027-01-16'), [
    '01-08T00:00',
    '01-13T00:00',
    '01-15T00:00',
  ]);
  t.strictSame(times('@daily', 'Asia/Kathmandu', '2027-01-01', '2027-01-02'), ['01-01T18:15']);
  t.strictSame(times('0 0 29 2 *', 'America/St_Johns', '2026-01-01', '2030-01-01'), ['02-29T03:30']);
});

t.test('a range of weekdays can end with Sunday, and shorthands have synonyms', async (t) => {
  const spellings = {
    '0 3 * * sat-sun': '0 3 * * 0,6',
    '0 3 * * MON-SUN ': '0 3 * * 0-6',
    '0 3 * * 5-0/2,tue': '0 3 * * 0,2,5',
    '0 3 * * sun-sun': '0 3 * * 0',
    '@midnight': '0 0 * * *',
    '@annually': '0 0 1 1 *',
  };
  for (const [text, same] of Object.entries(spellings))
    t.strictSame(parseSchedule(text), parseSchedule(same), text);
  t.match(parseSchedule('0 5-0 * * *'), 'an ascending range or *, found "5-0"');
});

t.test('a mistake names its field', async (t) => {
  t.match(parseSchedule('*-*-* 03:00'), 'as in cron, such as "30 3 * * *"');
  t.match(parseSchedule('60 * * * *'), 'expected a minute from 0 to 59, an ascending range or *, found "60"');
  for (const bad of ['5-1', '*/0', '1,', 'mon', '-1', '1.5'])
    t.match(parseSchedule(`0 0 ${bad} * *`), 'a day from 1');
  t.equal(parseSchedule('0 0 30 feb *'), 'none of these months has a day 30');
  t.strictSame(['UTC', 'Europe/Kyiv', 'europe/berlin', 'Berlin', '+01:00'].map(isTimeZone), [
    true,
    true,
    false,
    false,
    false,
  ]);
});

t.test('nothing is due in the hours that summer time skips and repeats', async (t) => {
  t.strictSame(times('30 2 * * *', 'Europe/Berlin', '2027-03-27', '2027-03-30'), [
    '03-27T01:30',
    '03-29T00:30',
  ]);
  t.strictSame(times('30 1-3 * * *', 'Europe/Berlin', '2027-10-30T12:00Z', '2027-10-31T12:00Z'), [
    '10-30T23:30',
    '10-31T02:30',
  ]);
  t.strictSame(times('0 0 * * mon', 'Europe/Berlin', '2027-03-27', '2027-03-30'), ['03-28T22:00']);
});
