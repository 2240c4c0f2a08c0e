import t from 'tap';
import { alertNamed } from '../facts.test.support.js';
import { type Alert, idOf } from '../track-alerts.js';
import { type NotifiedAlerts, nextMessage, notifiedAfter } from './next-message.js';

const hour = 3_600_000;
const due = { isDue: true };

/** Names in the message: active, then resolved ones. */
function sent(alerts: readonly Alert[], told: NotifiedAlerts = {}, now = 31_000): string | undefined {
  const message = nextMessage(alerts, told, { now, afterMs: 30_000, repeatMs: hour });
  if (message === undefined) return undefined;
  const names = (list: readonly Alert[]) => list.map(({ subject }) => subject.name).join(' ');
  return `${names(message.active)} / ${names(message.resolved)}`;
}

t.test('alerts are sent once they are due, those of the same time together', async (t) => {
  t.equal(sent([alertNamed('a')]), undefined);
  t.equal(sent([alertNamed('a', due)]), 'a / ');
  const later = [alertNamed('b', { since: 9_000 }), alertNamed('c', { since: 20_000 })];
  t.equal(sent([alertNamed('a', due), ...later]), 'a b / ');
  t.equal(sent(later, {}, 38_000), undefined, 'nothing is sent early alone');
  t.equal(sent([alertNamed('a', { ...due, isConsequence: true })]), undefined);
});

t.test('an alert is repeated hourly, then resolved once', async (t) => {
  const a = alertNamed('a', due);
  const told = { [idOf(a)]: { at: 31_000, isResolved: false } };
  t.equal(sent([a], told, 30_000 + hour), undefined);
  t.equal(sent([a], told, 31_000 + hour), 'a / ');
  const ended = { ...a, endedAt: 50_000 };
  t.equal(sent([ended], told), ' / a');
  t.equal(sent([ended], { [idOf(a)]: { at: 50_000, isResolved: true } }), undefined);
  t.equal(sent([ended, alertNamed('a', { ...due, since: 70_000 })], told), 'a / a', 'it returned');
});

t.test('a receiver that was offline gets what it missed', async (t) => {
  t.equal(sent([alertNamed('a', { ...due, endedAt: 90_000 })]), ' / a');
  t.equal(sent([alertNamed('a', { endedAt: 90_000 })]), undefined, 'others never got it either');
});

t.test('alerts that no longer exist are forgotten', async (t) => {
  const [a, b] = [alertNamed('a'), alertNamed('b')];
  const before = { [idOf(a)]: { at: 1, isResolved: false }, gone: { at: 1, isResolved: true } };
  t.strictSame(notifiedAfter(before, { active: [b], resolved: [] }, [a, b], 5), {
    [idOf(a)]: { at: 1, isResolved: false },
    [idOf(b)]: { at: 5, isResolved: false },
  });
});
