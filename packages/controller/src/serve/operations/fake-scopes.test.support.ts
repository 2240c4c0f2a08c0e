import { Reach } from '../../changes/scopes/reach.js';
import { node } from './fake-views.test.support.js';
import type { OperationParts } from './parts.js';

/** Scopes in a cluster with one site, which allow all changes. */
export const fakeScopes: OperationParts['scopes'] = {
  reach: (caller) => new Reach(caller, { siteOf: () => node.site, runs: () => true }),
  admit: async ({ secrets }) => secrets,
  hiddenNames: async () => undefined,
  checkRollout: async () => undefined,
  checkSecret: async () => undefined,
  usableSecrets: async (all) => all,
  checkCertificate: async () => undefined,
  usableCertificates: async (all) => all,
};
