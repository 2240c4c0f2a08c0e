import type { SettingsView } from '@shoal/common';
import type { AllOperationDeps } from '../../features.js';

const view: SettingsView = {
  name: 'backup',
  settings: { keep: 3 },
  fixed: {},
  fixedKeys: [],
  defaults: {},
  version: 1,
  updatedAt: 1,
  updatedBy: 'ann',
  problem: null,
  consoleUrl: 'https://shoal.example',
};

/** Settings that never change. */
export const fakeSettings: AllOperationDeps['settingsSection'] = () => ({
  view: () => view,
  set: async () => view,
});
