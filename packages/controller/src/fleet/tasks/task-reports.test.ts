import { SerialQueue } from '@shoal/common';
import t from 'tap';
import type { RunRecord } from './run-record.js';
import { TaskReports, type TaskReportsComponents } from './task-reports.js';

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
    targets: { get: () => ({ revision: 2 }) },
    manifests: { at: () => ({ manifest: { services: [{ name: 'worker', tasks }] } }) },
    turnSince: () => 0,
    now: () => 0,
  } as unknown as TaskReportsComponents);
  const claim = () =>
    reports.claim('jobs', { id: 'a'.repeat(12), service: 'worker', task: 'migrate', version: 'v2' });
  t.match(await claim(), { verdict: 'wait', text: 'migrate of shop must run first' });
  runs.push({ version: 'v2', result: 'succeeded' });
  t.match(await claim(), { verdict: 'done' });
});
