import type { CertificateView } from '@shoal/common';
import type { AllOperationDeps } from '../../features.js';

export const certificate: CertificateView = {
  name: 'shop',
  source: 'cluster',
  hosts: ['shop.example'],
  version: '0123456789abcdef',
  issuer: "the cluster's CA",
  notAfter: 2,
  chain: [],
  updatedAt: 1,
  updatedBy: 'ann',
  usedBy: [{ service: 'web', nodes: ['web1'] }],
  nodes: [{ node: 'web1', state: 'current', notAfter: 2, problem: '' }],
  acme: null,
};

/** A cluster with one certificate, which never changes. */
export const fakeCertificates: AllOperationDeps['certificates'] = {
  list: async () => [certificate],
  get: async () => certificate,
  add: async () => certificate,
  issue: async () => certificate,
  renew: async () => certificate,
  remove: async () => undefined,
};
