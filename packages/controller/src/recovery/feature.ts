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
    summary: 'After a restore, show which nodes have newer state, and what the restored data lacks',
    role: 'operator',
    http: { method: 'GET', path: '/recovery' },
    run: (_input, { parts }) => parts.recovery.view(),
  },
  'recovery.adopt': {
    summary: 'After a restore, keep what the nodes run, and copy their newer state to the controller',
    role: 'admin',
    http: { method: 'POST', path: '/recovery/adopt' },
    audit: { input: () => ({}) },
    run: (_input, { parts, actor }) => parts.recovery.decide('adopt', actor),
  },
  'recovery.apply': {
    summary: 'After a restore, return the nodes to the spec from the backup',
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
