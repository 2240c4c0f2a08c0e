import type { KeySetView } from '@shoal/common';
import type { AllOperationDeps } from '../../features.js';

const set: KeySetView = {
  name: 'login',
  algorithm: 'RS256',
  rotateEveryMs: null,
  cacheTimeMs: 1000,
  tokenLifetimeMs: 1000,
  updatedAt: 1,
  rotatesAt: null,
  keys: [],
  history: [],
  holders: [],
  waitsFor: [],
  oldJwks: '{"keys":[]}',
  jwks: '{"keys":[]}',
};

/** A cluster with one set of signing keys, which never changes. */
export const fakeSigningKeys: AllOperationDeps['signingKeys'] = {
  list: () => [set],
  get: () => set,
  rotate: async () => set,
  remove: async () => undefined,
};
