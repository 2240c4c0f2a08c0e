import type { DrillResultView } from '@shoal/common';
import { drillSummary } from '@shoal/common/words';
import t from 'tap';
import { type DrillRecord, drillNotices, isDue, withResult } from './schedule.js';

const hour = 3_600_000;
const week = 168 * hour;

/** One drill each hour, from the time 0. */
function after(...outcomes: DrillResultView['outcome'][]): DrillRecord {
  let record: DrillRecord | undefined;
  for (const [index, outcome] of outcomes.entries())
    record = withResult('db', record, {
      outcome,
      at: index * hour,
      text: 'Why.',
      backupAt: 0,
      seconds: 94,
      applications: [],
    });
  return record as DrillRecord;
}

const codes = (record: DrillRecord, now: number, everyMs: number | null = week) =>
  drillNotices([record], everyMs, now).map(({ code }) => code);

t.test('the first drill comes after an hour, and one that proved nothing is repeated early', async (t) => {
  const records = [undefined, after('not-tried'), after('failed'), after('no-room'), after('restored')];
  const dueAt = (hours: number) => records.map((record) => isDue(record, 0, week, hours * hour));
  t.same(dueAt(0.9), [false, false, false, false, false]);
  t.same(dueAt(1), [true, true, false, false, false]);
  t.same(dueAt(24), [true, true, true, true, false]);
  t.same(dueAt(168), [true, true, true, true, true]);
  t.ok(isDue(after('restored', 'restored'), 0, week, 0), 'after the clock was set back');
});

t.test('only a good drill ends the alert about a failed one', async (t) => {
  t.same(codes(after('restored', 'failed', 'not-tried', 'no-room'), 4 * hour), ['drill-failed']);
  t.same(codes(after('failed', 'restored'), 2 * hour), []);
  t.equal(
    drillNotices([after('failed')], week, 0)[0]?.text,
    'The backup of db failed its restore drill: Why',
  );
});

t.test("a drill without room says so, and one that isn't tried only after two intervals", async (t) => {
  t.same(codes(after('restored', 'no-room'), hour), ['drill-no-room']);
  t.same(codes(after('restored', 'not-tried'), week), []);
  t.same(codes(after('restored', 'not-tried'), 3 * week), ['drill-overdue']);
  t.same(codes(after('not-tried'), 3 * week, null), []);
});

t.test('the status says when a backup was restored, and how long that took', async (t) => {
  const summary = (record: DrillRecord) => drillSummary({ ...record, state: 'idle' }, 6 * hour);
  t.equal(summary(after('restored', 'not-tried')), 'restored 6 h ago, in 94 s');
  t.equal(summary(after('restored', 'failed')), 'drill failed 5 h ago');
  t.equal(summary(after('no-room')), 'not restored yet; no room for a drill');
});
