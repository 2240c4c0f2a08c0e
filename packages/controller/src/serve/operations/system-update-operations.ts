import type { SystemUpdateOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Updates of the hosts' own packages. */
export const systemUpdateOperations: Rows<SystemUpdateOperations> = {
  'system-update.check': {
    name: 'system-update.check',
    summary: 'Let hosts download their package lists and look for updates',
    role: 'operator',
    scope: 'sites',
    stream: false,
    http: { method: 'POST', path: '/system-update/check' },
    audit: { input: (input) => input },
    run: async ({ nodes }, { parts }) => ({ silent: await parts.systemUpdates.check(nodes) }),
  },
  'system-update.plan': {
    name: 'system-update.plan',
    summary: 'Show in which order hosts would be updated, and which would be skipped',
    role: 'operator',
    scope: 'sites',
    stream: false,
    http: { method: 'POST', path: '/system-update/plan' },
    run: (input, { parts }) => parts.systemUpdates.plan(input),
  },
  'system-update.start': {
    name: 'system-update.start',
    summary: 'Update the hosts one after another: drain, install, reboot if needed, check',
    role: 'operator',
    scope: 'sites',
    stream: false,
    http: { method: 'POST', path: '/system-update' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.systemUpdates.start(input, actor),
  },
};
