import type { MaintenanceRunView } from '@shoal/common';
import type { AllOperationDeps } from '../../features.js';

const run: MaintenanceRunView = {
  id: 1,
  kind: 'system-update',
  title: 'Security updates',
  params: {},
  status: 'running',
  cause: '',
  by: 'ann',
  batch: 1,
  startedAt: 1000,
  endedAt: null,
  nodes: [],
};

const taskRun = {
  id: '0123456789ab',
  service: 'web',
  task: 'clean',
  node: 'web1',
  trigger: 'manual',
  result: 'succeeded',
  startedAt: 1,
  durationMs: 5,
  detail: '',
} as const;

/** Parts that always answer with the same run. */
export const fakeMaintenance: Pick<
  AllOperationDeps,
  'maintenance' | 'systemUpdates' | 'serviceControl' | 'servicePurge' | 'tasks'
> = {
  tasks: {
    list: async () => [
      {
        service: 'web',
        name: 'clean',
        beforeRollout: false,
        schedule: '@daily',
        timeZone: 'UTC',
        nodes: 'one',
        nextAt: 2,
        lastRun: taskRun,
      },
    ],
    runs: async () => [taskRun],
    get: async () => ({ run: taskRun, output: 'done' }),
    run: async () => ({ runs: [taskRun] }),
    stream: async () => ({ result: { run: taskRun, errors: '' } }),
    resolve: async () => taskRun,
  },
  serviceControl: {
    control: async () => run,
    run: async () => ({ node: 'web1', output: 'done', durationMs: 1000, isPreview: false }),
    stream: async () => ({ result: { node: 'web1', output: '', durationMs: 1, isPreview: false } }),
    files: async () => ({ node: 'web1', files: [] }),
  },
  servicePurge: { list: async () => ({ nodes: [] }), purge: async () => ({ deleted: [] }) },
  systemUpdates: { check: async () => [], plan: async () => run, start: async () => run },
  maintenance: { get: async () => run, current: () => [run], abort: async () => run },
};
