import type { OperationParts } from './parts.js';

/** A cluster in which `c1` leads. */
export const fakeControllerChanges: OperationParts['controllerChanges'] = {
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
  admit: async () => ({ files: {}, settings: {}, absent: [] }),
  remove: async ({ name }) => ({ name, leader: 'c1', historyBytes: 0 }),
};
