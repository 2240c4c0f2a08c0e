import type { MaintenanceOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Work that is done on one host after another. */
export const maintenanceOperations: Rows<MaintenanceOperations> = {
  'maintenance.get': {
    name: 'maintenance.get',
    summary: 'Show the progress of a system update, or of an upgrade of the agents',
    role: 'viewer',
    scope: 'filtered',
    stream: false,
    http: { method: 'GET', path: '/maintenance' },
    run: async ({ id }, { parts }) => ({ run: await parts.maintenance.get(id) }),
  },
  'maintenance.abort': {
    name: 'maintenance.abort',
    summary: 'Stop the current system update, or upgrade of the agents',
    role: 'operator',
    scope: 'sites',
    stream: false,
    http: { method: 'POST', path: '/maintenance/abort' },
    audit: { input: ({ now = false }) => ({ now }) },
    run: ({ now = false }, { parts, actor }) => parts.maintenance.abort({ now, by: actor.name }),
  },
};
