import type { AllOperationDeps } from '../../features.js';

/** A cluster in which `c1` leads. */
export const fakeControllerChanges: AllOperationDeps['controllerChanges'] = {
  createToken: async ({ name: createdBy }) => ({
    id: 't1',
    token: 'shoal1.a.b',
    createdAt: 1,
    createdBy,
    expiresAt: 2,
    uses: 1,
    usesLeft: 1,
    state: 'active',
    addresses: [],
  }),
  remove: async ({ name }) => ({ name, leader: 'c1', historyBytes: 0 }),
};
