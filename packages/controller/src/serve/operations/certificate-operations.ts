import type { CertificateOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Certificates, without their keys. Operators may change them, for the same reason as secrets. */
export const certificateOperations: Rows<CertificateOperations> = {
  'certificate.list': {
    name: 'certificate.list',
    summary: 'List certificates and the services that use them',
    role: 'viewer',
    scope: 'filtered',
    stream: false,
    http: { method: 'GET', path: '/certificates' },
    run: async (_input, { parts }) => ({ certificates: await parts.certificates.list() }),
  },
  'certificate.get': {
    name: 'certificate.get',
    summary: 'Show a certificate, its chain, and its state on each node',
    role: 'viewer',
    scope: 'filtered',
    stream: false,
    http: { method: 'GET', path: '/certificates/:name' },
    run: ({ name }, { parts }) => parts.certificates.get(name),
  },
  'certificate.ca': {
    name: 'certificate.ca',
    summary: "Show the certificate of the cluster's CA for services",
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/certificate-authority' },
    run: async (_input, { parts }) => ({ pem: await parts.certificateDelivery.authorityPem() }),
  },
  'certificate.add': {
    name: 'certificate.add',
    summary: 'Import a certificate with its key, or a new version of one',
    role: 'operator',
    scope: 'checked',
    stream: false,
    http: { method: 'POST', path: '/certificates/:name' },
    audit: { input: ({ name }) => ({ name }) },
    run: (input, { parts, actor }) => parts.certificates.add(input, actor),
  },
  // Refused with a scope: the cluster's CA would vouch for any name, also those of other services.
  'certificate.issue': {
    name: 'certificate.issue',
    summary: "Add a certificate that the cluster's CA issues to each node",
    role: 'operator',
    stream: false,
    http: { method: 'POST', path: '/certificates/:name/issue' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.certificates.issue(input, actor),
  },
  'certificate.renew': {
    name: 'certificate.renew',
    summary: 'Renew a certificate now, or restore its previous version',
    role: 'operator',
    scope: 'checked',
    stream: false,
    http: { method: 'POST', path: '/certificates/:name/renew' },
    audit: { input: ({ name, previous = false }) => ({ name, previous }) },
    run: (input, { parts, actor }) => parts.certificates.renew(input, actor),
  },
  'certificate.remove': {
    name: 'certificate.remove',
    summary: 'Remove a certificate with its key',
    role: 'operator',
    scope: 'checked',
    stream: false,
    http: { method: 'POST', path: '/certificates/:name/remove' },
    audit: { input: ({ name, force = false }) => ({ name, force }) },
    run: async (input, { parts, actor }) => {
      await parts.certificates.remove(input, actor);
      return { name: input.name };
    },
  },
};
