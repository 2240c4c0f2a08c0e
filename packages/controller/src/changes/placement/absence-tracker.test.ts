import type { MemberState } from '@shoal/common';
import t from 'tap';
import { AbsenceTracker, type AbsenceTrackerDeps } from './absence-tracker.js';

function watched(): {
  absences: AbsenceTracker;
  set(at: number, isConnected: boolean, member?: MemberState): void;
} {
  let now = { at: 0, isConnected: false, member: undefined as MemberState | undefined };
  let changed = (_name: string): void => undefined;
  const absences = new AbsenceTracker({
    nodes: {
      places: () => [{ name: 'a', site: 'default' }],
      has: () => true,
      connection: () => (now.isConnected ? {} : null),
      onChange: (listener: typeof changed) => {
        changed = listener;
      },
    },
    membership: { member: () => now.member && { state: now.member } },
    monotonic: () => now.at,
  } as unknown as AbsenceTrackerDeps);
  return {
    absences,
    set(at, isConnected, member) {
      now = { at, isConnected, member };
      changed('a');
    },
  };
}

t.test('after a start, nodes get 40 seconds to find the controller', async (t) => {
  const { absences, set } = watched();
  set(30_000, false);
  t.same(absences.of('a'), { isMissing: true, forMs: 0 });
  set(45_000, false);
  t.same(absences.of('a'), { isMissing: true, forMs: 5000 });
});

t.test('a node is only missing without a connection and without the gossip', async (t) => {
  const { absences, set } = watched();
  set(1000, true, 'dead');
  set(2000, false, 'alive');
  set(3000, false, 'suspect');
  t.same(absences.of('a'), { isMissing: false, forMs: 2000 });
  set(4000, false, 'dead');
  set(9000, false, 'left');
  t.same(absences.of('a'), { isMissing: true, forMs: 5000 });
  set(10_000, true);
  set(11_000, false);
  t.same(absences.of('a'), { isMissing: true, forMs: 0 }, 'each return starts the count again');
});
