import { SerialQueue, type TaskRun__Output } from '@shoal/common';
import t from 'tap';
import type { RunRecord } from './run-record.js';
import { TaskReports, type TaskReportsDeps } from './task-reports.js';

t.test("a worker that must not run its application's migration waits until that has succeeded", async (t) => {
  const runs: Partial<RunRecord>[] = [];
  const tasks = [{ name: 'migrate', version: 'v2', owner: { service: 'shop', mayRun: false } }];
  const reports = new TaskReports({
    taskRuns: {
      queue: new SerialQueue(),
      get: () => undefined,
      of: (service: string) => (service === 'shop' ? runs : []),
    },
    nodes: { place: () => ({}) },
    targets: { get: () => ({ services: {} }), good: { active: 2 } },
    manifests: { mixed: () => ({ manifest: { services: [{ name: 'worker', tasks }] } }) },
    turnSince: () => 0,
    now: () => 0,
  } as unknown as TaskReportsDeps);
  const claim = () =>
    reports.claim('jobs', {
      id: 'a'.repeat(12),
      service: 'worker',
      task: 'migrate',
      version: 'v2',
      trial: null,
    });
  t.match(await claim(), { verdict: 'wait', text: 'migrate of shop must run first' });
  runs.push({ version: 'v2', result: 'succeeded' });
  t.match(await claim(), { verdict: 'done' });
});

t.test('impossible times from a node are not stored', async (t) => {
  const now = 1798721060000;
  const runs: RunRecord[] = [];
  const reports = new TaskReports({
    taskRuns: { queue: new SerialQueue(), get: () => undefined, put: (run: RunRecord) => runs.push(run) },
    nodes: { measured: () => ({ services: [{ service: 'shop' }] }) },
    now: () => now,
  } as unknown as TaskReportsDeps);
  const run = {
    id: 'a'.repeat(12),
    service: 'shop',
    task: 'mail',
    trigger: 'schedule',
    result: 'succeeded',
    detail: '',
    output: '',
  };
  for (const [startedAtMs, durationMs, expected] of [
    [1798721000100, 2003, [1798721000100, 2003]],
    [Number('1798721000100952336'), 2002562816, [1798721000100, null]],
    [1798721000100, 1.8e18, [1798721000100, null]],
    [0, 0, [now, null]],
    [2 ** 64, 5, [now, null]],
  ] as const) {
    await reports.report('jobs', { ...run, startedAtMs, durationMs } as TaskRun__Output);
    t.strictSame([runs.at(-1)?.startedAt, runs.at(-1)?.durationMs], expected);
  }
});
