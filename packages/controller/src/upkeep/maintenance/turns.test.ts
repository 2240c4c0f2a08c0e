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
  isDown: (_, node) => node === 'down',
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

t.test('only starts and commands for instances that are down pass a rollout that stands still', async (t) => {
  const passes = (params: object, rollout: object) =>
    ['a', 'down'].filter((node) => {
      const run = runOf('service', 'pending', { service: 'web', ...params });
      return !nodeWaits(run, node, workOf(0, [run], [rolloutOf(rollout)]));
    });
  for (const status of ['running', 'paused', 'awaiting-promotion']) {
    t.same(passes({ command: 'start' }, { status }), ['a', 'down'], status);
    t.same(passes({ command: 'restart' }, { status }), ['down'], status);
    t.same(passes({ command: 'restart', automatic: 'true' }, { status }), [], status);
    t.same(passes({ command: 'start' }, { status, nodes: [{ status: 'offered' }] }), [], status);
  }
});

t.test('a start follows its stop on each node, although the stop waits for a rollout', async (t) => {
  const stop = runOf('service', 'pending', { service: 'web', command: 'stop' });
  const start = { ...runOf('service', 'pending', { service: 'web', command: 'start' }), id: 2 };
  const work = workOf(0, [stop, start], [rolloutOf({})]);
  t.match(nodeWaits(start, 'a', work), { what: 'maintenance run 1' });
  t.notOk(nodeWaits(start, 'down', work), 'the stop is done there');
});
