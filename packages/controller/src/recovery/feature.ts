import type { RecoveryOperations } from '@shoal/common';
import { feature } from '../records/feature/feature.js';
import type { Rows } from '../records/feature/rows.js';
import { checkpointsKey } from './checkpoints.js';
import { Recovery, type RecoveryDeps } from './recovery.js';

export interface OperationDeps {
  readonly recovery: Pick<Recovery, 'view' | 'decide'>;
}

/** The decision after a restore. */
const operations: Rows<RecoveryOperations, OperationDeps> = {
  'recovery.get': {
    summary: 'Show which nodes are ahead of the controller, and what its data lacks',
    role: 'operator',
    http: { method: 'GET', path: '/recovery' },
    run: (_input, { parts }) => parts.recovery.view(),
  },
  'recovery.adopt': {
    summary: 'Adopt the newer state from the nodes',
    role: 'admin',
    http: { method: 'POST', path: '/recovery/adopt' },
    audit: { input: () => ({}) },
    run: (_input, { parts, actor }) => parts.recovery.decide('adopt', actor),
  },
  'recovery.apply': {
    summary: 'Roll out the restored spec to the nodes that are ahead',
    role: 'admin',
    http: { method: 'POST', path: '/recovery/apply' },
    audit: { input: (input) => input },
    run: ({ paused }, { parts, actor }) => parts.recovery.decide(paused ? 'apply-paused' : 'apply', actor),
  },
};

export const recovery = feature({
  name: 'recovery',
  storeKeys: [checkpointsKey],
  operations,
  async open(deps: RecoveryDeps) {
    const recovery = await Recovery.open(deps);
    return { parts: { recovery }, running: recovery };
  },
});
