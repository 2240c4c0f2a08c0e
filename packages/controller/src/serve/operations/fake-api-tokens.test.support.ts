import type { ApiTokenView } from '@shoal/common';
import type { AllOperationDeps } from '../../features.js';

const view: ApiTokenView = {
  name: 'ci',
  role: 'operator',
  state: 'active',
  issuedAt: 1,
  issuedBy: 'ann',
  expiresAt: 9,
  lastUse: { at: 2, address: '192.0.2.1' },
  previous: null,
};

/** API tokens with fixed answers. */
export const fakeApiTokens: AllOperationDeps['apiTokens'] = {
  create: async () => ({ ...view, token: 'shoal_api_a' }),
  list: async () => [view],
  rotate: async () => ({ ...view, token: 'shoal_api_b' }),
  resume: async () => view,
  revoke: async () => undefined,
};
