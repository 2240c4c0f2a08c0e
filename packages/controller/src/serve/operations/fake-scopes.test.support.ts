import { ResolvedScope } from '../../base/callers/resolved-scope.js';
import type { AllOperationDeps } from '../../features.js';
import { node } from './fake-views.test.support.js';

/** Scopes in a cluster with one site, which allow all changes. */
export const fakeScopes: AllOperationDeps['scopes'] = {
  reach: (caller) => new ResolvedScope(caller, { siteOf: () => node.site, runs: () => true }),
  followingRenames: (caller) => caller,
  originalNameOf: (service) => service,
  admit: async ({ secrets }) => secrets,
  settableSecrets: async (names) => names,
  checkBlueprint: async () => undefined,
  hiddenNames: async () => undefined,
  checkOwned: async () => undefined,
  checkRollout: async () => undefined,
  checkSecret: async () => undefined,
  usableSecrets: async (all) => all,
  checkCertificate: async () => undefined,
  usableCertificates: async (all) => all,
};
