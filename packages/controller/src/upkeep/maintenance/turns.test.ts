import t from 'tap';
import type { RolloutState } from '../../fleet/rollout/state.js';
import type { Run, RunNode } from './run.js';
import { nodeWaits, rolloutWaits, type Work } from './turns.js';

const minute = 60_000;
const runOf = (kind: Run['kind'], status: RunNode['status'], params = {}) =>
  ({
    id: 1,
    kind,
    params,
    drains: kind === 'system-update',
    startedAt: 0,
    nodes: [{ node: 'a', status }],
  }) as unknown as Run;
const rolloutOf = (more: object) =>
  ({
    revision: 2,
    services: ['web'],
    status: 'running',
    policy: {},
    startedAt: 0,
    nodes: [],
    ...more,
  }) as unknown as RolloutState;
const workOf = (at: number, runs: Run[], rollouts: RolloutState[] = []): Work => ({
  at,
  runs,
  rollouts,
  watched: [],
  claimOf: () => ({ services: ['web'] }),
});

t.test(
  'a node that hangs delays a release, an undo only briefly, and an automatic rollback not at all',
  async (t) => {
    const waitsAt = (kind: Run['kind'], policy: object) =>
      [0, 2, 10].filter((at) =>
        rolloutWaits(rolloutOf({ policy }), workOf(at * minute, [runOf(kind, 'working')])),
      );
    for (const [kind, undo] of [
      ['service', [0]],
      ['system-update', [0, 2]],
      ['upgrade', []],
    ] as const) {
      t.same(waitsAt(kind, {}), [0, 2, 10], kind);
      t.same(waitsAt(kind, { isUrgent: true }), undo, kind);
      t.same(waitsAt(kind, { isUrgent: true, isUndo: true }), [], kind);
    }
  },
);

t.test('a run gives up after both it and a canary have waited for an hour', async (t) => {
  const run = runOf('system-update', 'pending');
  const canary = rolloutOf({ status: 'awaiting-promotion', canaryAt: 30 * minute });
  const givesUp = (at: number) => nodeWaits(run, 'a', workOf(at * minute, [run], [canary]))?.givesUp;
  t.same([givesUp(89), givesUp(91)], [false, true]);
});

t.test('an automatic restart never waits, because it may no longer be safe afterwards', async (t) => {
  const run = runOf('service', 'preparing', { automatic: 'true' });
  t.match(nodeWaits(run, 'a', workOf(0, [run], [rolloutOf({})])), { givesUp: true });
});
