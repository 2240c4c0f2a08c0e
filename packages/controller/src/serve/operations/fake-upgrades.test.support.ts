import type { AllOperationDeps } from '../../features.js';
import { upgradeView } from '../../upkeep/upgrade/upgrade.test.support.js';

/** Always answers with the same upgrade. */
export const fakeUpgrades: AllOperationDeps['upgrades'] = {
  versions: async () => ({
    controller: '1.0.0',
    hostname: 'main',
    agents: { '1.0.0': 2 },
    available: '2.0.0',
    upgrade: upgradeView,
  }),
  plan: async () => ({ from: '1.0.0', to: '2.0.0', nodes: [] }),
  start: async () => upgradeView,
  undo: async () => upgradeView,
};
