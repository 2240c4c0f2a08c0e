import type { AllOperationDeps } from '../../features.js';

const request = {
  code: 'BCDF-GHJK',
  client: 'ann@laptop',
  address: '127.0.0.1',
  sameAddress: true,
  createdAt: 1,
};

/** Fixed responses about the credentials of the `shoal` command. */
export const fakeCliLogin: Pick<AllOperationDeps, 'cliLogins' | 'adminCredentials'> = {
  cliLogins: {
    fingerprint: '0'.repeat(64),
    get: async () => request,
    decide: async () => request,
    logOut: async () => undefined,
  },
  adminCredentials: { rotate: async () => '/data/admin-credentials.json' },
};
