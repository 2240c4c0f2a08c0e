import t from 'tap';
import { afterCheck, afterFailure, endOf, newRenewal, nextAttemptAt, type Window } from './schedule.js';

const minute = 60_000;
const hour = 60 * minute;
const day = 24 * hour;

const settings = { directory: 'https://ca.example/', hosts: ['shop.example'], keyType: 'ecdsa' } as const;
const issued = { serial: '01', renewalId: undefined, notBefore: 0, notAfter: 90 * day };
const fresh = newRenewal({ name: 'shop', settings }, issued, 0, 0);

const advice = (window?: Window, retryAfterMs = 0) => ({ window, retryAfterMs, clockAheadMs: 0 });
const failureAt = (at: number) => ({ at, reason: 'acme-validation-failed', message: '', hint: '' });

t.test('the random time in a window stays until the window changes', async (t) => {
  const window = { start: 10 * day, end: 14 * day };
  const advised = afterCheck(fresh, advice(window), 0, 0.25);
  t.equal(nextAttemptAt(advised, 0), 11 * day);
  for (const answer of [advice(window), advice(), undefined]) {
    t.equal(nextAttemptAt(afterCheck(advised, answer, 0, 0.9), 0), 11 * day);
  }
  t.equal(nextAttemptAt(afterCheck(advised, advice({ start: day, end: 3 * day }), 0, 0.5), 0), 2 * day);
});

t.test('advice causes neither a loop nor an expiry', async (t) => {
  t.equal(nextAttemptAt(afterCheck(fresh, advice({ start: -day, end: -hour }), 0, 0), 0), hour);
  t.equal(nextAttemptAt(afterCheck(fresh, advice({ start: 95 * day, end: 99 * day }), 0, 0), 0), 81 * day);
});

t.test('the CA is asked again after its Retry-After, from a minute to a day', async (t) => {
  const waits = [0, 1000, 2 * hour, 30 * day].map(
    (ms) => afterCheck(fresh, advice(undefined, ms), 0, 0).check.ms,
  );
  t.strictSame(waits, [6 * hour, minute, 2 * hour, day]);
});

t.test("retries stay below Let's Encrypt's 5 failed validations per hour", async (t) => {
  const minutes: number[] = [];
  let renewal = fresh;
  for (let now = 0; minutes.length < 7;) {
    renewal = afterFailure(renewal, failureAt(now));
    minutes.push((nextAttemptAt(renewal, now) - now) / minute);
    now = nextAttemptAt(renewal, now);
  }
  t.strictSame(minutes, [15, 30, 60, 120, 240, 360, 360]);
  t.equal(nextAttemptAt(afterFailure(fresh, failureAt(0), 2 * day), 0), 2 * day);
  t.equal(nextAttemptAt(afterFailure(fresh, failureAt(0), 365 * day), 0), 7 * day);
});

t.test("a clock that is set back doesn't extend a wait", async (t) => {
  t.equal(endOf({ since: day, ms: hour }, day + minute), day + hour);
  t.equal(endOf({ since: day, ms: hour }, minute), minute);
});
