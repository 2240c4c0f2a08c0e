import { setImmediate } from 'node:timers/promises';
import { type RestoreResultView, SerialQueue } from '@shoal/common';
import t from 'tap';
import { notRestored, restoreResultOf } from './restore-result.js';
import type { RunRecord } from './run-record.js';
import { TaskReports, type TaskReportsDeps } from './task-reports.js';
import { Trials } from './trials.js';

function scene(copy: RestoreResultView = notRestored('restored', ''), task: object = {}) {
  const runs = new Map<string, RunRecord>();
  const state = { leased: 0, copies: 0, now: 1, since: 0, policy: {}, isNew: false };
  const lease = () => {
    if (state.leased > 0) return undefined;
    state.leased += 1;
    state.copies += 1;
    return {
      token: 'key',
      services: ['db'],
      start: async () => copy,
      release: async () => {
        state.leased -= 1;
      },
    };
  };
  const tasks = [{ name: 'migrate', version: 'v2', timeoutMs: 1000, ...task }];
  const reports = new TaskReports({
    taskRuns: {
      queue: new SerialQueue(),
      get: (id: string) => runs.get(id),
      of: () => [...runs.values()].reverse(),
      put: async (run: RunRecord) => runs.set(run.id, run),
      output: async () => 'the error',
    },
    nodes: { place: () => ({}) },
    targets: { get: () => ({ services: {} }), good: { active: 2 } },
    manifests: {
      mixed: () => ({
        manifest: { services: [{ name: 'shop', tasks, addresses: [{ service: 'db', proxy: {} }] }] },
      }),
    },
    rollouts: {
      versions: {
        rolloutOf: () => state,
        get goodContent() {
          return { spec: { services: state.isNew ? {} : { shop: {} } } };
        },
      },
    },
    dataCopies: { databasesAmong: (names: string[]) => names },
    trials: new Trials({ dataCopies: { lease }, isConnected: () => true, now: () => state.now }),
    turnSince: () => state.since,
    now: () => state.now,
  } as unknown as TaskReportsDeps);
  const claim = async (node: string, outcome?: string, attempt = '0') => {
    await setImmediate();
    const trial = outcome === undefined ? null : { outcome, text: 'seen', output: '' };
    return reports.claim(node, {
      id: `${node}${attempt}`.repeat(6),
      service: 'shop',
      task: 'migrate',
      version: 'v2',
      trial,
    });
  };
  const begin = async (node: string) => {
    await claim(node);
    return claim(node);
  };
  return { claim, begin, runs, state };
}

t.test('one node tries a migration, and then runs it', async (t) => {
  const { claim, begin, runs, state } = scene();
  t.match(await begin('a'), { verdict: 'try', copies: { token: 'key', services: ['db'] } });
  t.match(await claim('b'), { verdict: 'wait', text: 'being tried on a' });
  t.equal(runs.size, 0, 'nothing can have changed the data yet');
  t.match(await claim('a', 'passed'), { verdict: 'run', trial: 'passed' });
  t.match(await claim('a', 'passed'), { verdict: 'run', trial: 'passed' }, 'the answer may be lost');
  t.match([...runs.values()], [{ result: 'running', trial: { outcome: 'passed', text: 'seen' } }]);
  t.equal(state.leased, 0);
});

t.test('a failed trial stops all nodes', async (t) => {
  const { claim, begin } = scene();
  await begin('a');
  t.match(await claim('a', 'failed'), { verdict: 'refused', trial: 'failed' });
  t.match(await claim('b'), { verdict: 'refused', trial: 'failed', output: 'the error' });
});

t.test('a migration that breaks the old release only runs once that is accepted', async (t) => {
  const { claim, begin, state } = scene();
  await begin('a');
  t.match(await claim('a', 'old-broken'), { verdict: 'refused', trial: 'old-broken' });
  Object.assign(state, { since: 2, now: 2, policy: { breaksOldRelease: true } });
  t.match(await claim('a', undefined, '1'), { verdict: 'run', trial: 'old-broken' });
  t.equal(state.copies, 1);
});

t.test('a node that has lost its trial gets a new copy, and one that cancels frees it', async (t) => {
  const { claim, begin, runs, state } = scene();
  await begin('a');
  t.match(await begin('a'), { verdict: 'try' });
  t.equal(state.copies, 2);
  await claim('a', 'canceled');
  t.same([state.leased, runs.size], [0, 0]);
});

t.test('without a copy, the migration runs untried', async (t) => {
  const tooLarge = scene(notRestored('not-tried', 'db is too large'));
  t.match(await tooLarge.begin('a'), { verdict: 'run', trial: 'not-tried', text: 'db is too large' });
  const busy = scene();
  busy.state.leased = 1;
  t.match(await busy.begin('a'), { verdict: 'wait' });
  busy.state.now += 600_000;
  t.match(await busy.claim('a'), { verdict: 'run', text: 'took too long' });
});

t.test('a first release has no trial, and neither has a task that turns it off', async (t) => {
  const [first, off] = [scene(), scene(undefined, { trial: false })];
  first.state.isNew = true;
  for (const { claim } of [first, off]) t.has(await claim('a'), { verdict: 'run', trial: '' });
});

t.test("an action's exit code and last line are its result", async (t) => {
  const of = (exitCode: number | undefined, output: string) =>
    restoreResultOf({
      ...(exitCode !== undefined && { exitCode }),
      output,
      error: 'it was killed',
      isBusy: false,
    });
  t.has(of(0, 'x\nRestored the backup of 2027-03-01T12:00:00Z in 94.2 s\n'), {
    outcome: 'restored',
    backupAt: Date.UTC(2027, 2, 1, 12),
    seconds: 94.2,
  });
  t.same(
    [of(75, ''), of(69, ''), of(1, ''), of(undefined, 'x')].map(({ outcome }) => outcome),
    ['no-room', 'not-tried', 'failed', 'not-tried'],
  );
});
