import type { DriftOperations } from '@shoal/common';
import { driftsOf } from '../../fleet/nodes/node-view.js';
import type { Rows } from '../../records/feature/rows.js';
import type { CoreOperationDeps } from './deps.js';

/** Finding and repairing drift. */
export const driftOperations: Rows<DriftOperations, CoreOperationDeps> = {
  'drift.list': {
    summary: 'List configuration drift with its differences',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/drifts' },
    run: async ({ node }, { parts }) => ({
      drifts: driftsOf(node === undefined ? parts.nodes.views() : [parts.nodes.view(node)]),
    }),
  },
  'drift.repair': {
    summary: 'Repair the drift on a node now, even if the spec only asks to report drift',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/nodes/:node/repair' },
    audit: { input: ({ node, service }) => ({ node, service }) },
    run: async ({ node, service }, { parts }) => ({
      node,
      repaired: await parts.nodes.ask(node).repair(service),
    }),
  },
};
