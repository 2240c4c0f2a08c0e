import type { AllOperationDeps } from '../../features.js';

const app = { id: 'f1', kind: 'app', label: 'Phone', createdAt: 1, usedAt: null } as const;
const view = { factors: [app], recoveryCodesLeft: 10, isRequired: false, passkeyOrigin: null };

/** Second factors with fixed answers. */
export const fakeFactors: AllOperationDeps['accountFactors'] = {
  list: async () => view,
  challenge: async () => ({ hasApp: true, passkey: null, passkeyOrigin: null }),
  add: async () => ({ app: null, passkey: { challenge: 'c1' } }),
  confirm: async () => [],
  remove: async () => view,
  renewCodes: async () => ['abcdef'],
  checkAgain: async () => {},
  reset: async (name) => ({ name, hadFactor: true, isRequired: false }),
};
