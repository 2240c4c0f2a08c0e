import type { RecoveryOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** The decision after a restore. */
export const recoveryOperations: Rows<RecoveryOperations> = {
  'recovery.get': {
    name: 'recovery.get',
    summary: 'Show which nodes are ahead of the controller, and what its data lacks',
    role: 'operator',
    stream: false,
    http: { method: 'GET', path: '/recovery' },
    run: (_input, { parts }) => parts.recovery.view(),
  },
  'recovery.adopt': {
    name: 'recovery.adopt',
    summary: 'Adopt the newer state from the nodes',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/recovery/adopt' },
    audit: { input: () => ({}) },
    run: (_input, { parts, actor }) => parts.recovery.decide('adopt', actor),
  },
  'recovery.apply': {
    name: 'recovery.apply',
    summary: 'Roll out the restored spec to the nodes that are ahead',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/recovery/apply' },
    audit: { input: (input) => input },
    run: ({ paused }, { parts, actor }) => parts.recovery.decide(paused ? 'apply-paused' : 'apply', actor),
  },
};
