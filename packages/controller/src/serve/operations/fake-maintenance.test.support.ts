import type { MaintenanceRunView } from '@shoal/common';
import type { TableParts } from '../../features.js';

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

/** Parts that always answer with the same run. */
export const fakeMaintenance: Pick<
  TableParts,
  'maintenance' | 'systemUpdates' | 'serviceControl' | 'servicePurge'
> = {
  serviceControl: {
    control: async () => run,
    run: async () => ({ node: 'web1', output: 'done', durationMs: 1000, isPreview: false }),
    files: async () => ({ node: 'web1', files: [] }),
  },
  servicePurge: { list: async () => ({ nodes: [] }), purge: async () => ({ deleted: [] }) },
  systemUpdates: { check: async () => [], plan: async () => run, start: async () => run },
  maintenance: { get: async () => run, abort: async () => run },
};
