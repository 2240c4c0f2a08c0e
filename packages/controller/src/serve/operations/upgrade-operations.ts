import type { UpgradeOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Upgrades of Shoal itself. */
export const upgradeOperations: Rows<UpgradeOperations> = {
  'upgrade.get': {
    name: 'upgrade.get',
    summary: 'Show the versions of Shoal in the cluster, and the newest upgrade',
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/upgrade' },
    run: (_input, { parts }) => parts.upgrades.versions(),
  },
  'upgrade.plan': {
    name: 'upgrade.plan',
    summary: 'Show which hosts an upgrade would change',
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/upgrade/plan' },
    run: (_input, { parts }) => parts.upgrades.plan(),
  },
  'upgrade.start': {
    name: 'upgrade.start',
    summary: 'Upgrade the controller, then the agents, to the staged packages',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/upgrade' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.upgrades.start(input, actor),
  },
};
