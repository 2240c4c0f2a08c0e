import type { AcmeOperations, CertificateOperations } from '@shoal/common';
import type { CertificateDelivery } from '../../fleet/certificate-delivery/certificate-delivery.js';
import type { Rows } from '../../records/feature/rows.js';
import type { Acme } from '../acme/acme.js';
import type { Authorities } from './authorities.js';
import type { Certificates } from './certificates.js';

export interface OperationDeps {
  readonly certificates: Pick<Certificates, keyof Certificates>;
  readonly authorities: Pick<Authorities, 'renew'>;
  readonly acme: Pick<Acme, 'order' | 'follow'>;
  readonly certificateDelivery: Pick<CertificateDelivery, 'authorityPem'>;
}

/** Certificates, without their keys. Operators may change them, for the same reason as secrets. */
export const operations: Rows<CertificateOperations & AcmeOperations, OperationDeps> = {
  'certificate.list': {
    summary: 'List certificates and the services that use them',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/certificates' },
    run: async (_input, { parts }) => ({ certificates: await parts.certificates.list() }),
  },
  'certificate.get': {
    summary: 'Show a certificate, its chain, and its state on each node',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/certificates/:name' },
    run: ({ name }, { parts }) => parts.certificates.get(name),
  },
  'certificate.ca': {
    summary: "Show the certificate of the cluster's CA for services",
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/certificate-authority' },
    run: async (_input, { parts }) => ({ pem: await parts.certificateDelivery.authorityPem() }),
  },
  'certificate.renew-ca': {
    summary: 'Renew both certificate authorities: that of the cluster and that for services',
    role: 'admin',
    http: { method: 'POST', path: '/certificate-authority/renew' },
    audit: { input: () => ({}) },
    run: async (_input, { parts }) => ({ expiresAt: await parts.authorities.renew() }),
  },
  'certificate.add': {
    summary: 'Import a certificate with its key, or a new version of one',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/certificates/:name' },
    audit: { input: ({ name }) => ({ name }) },
    run: (input, { parts, actor }) => parts.certificates.add(input, actor),
  },
  // Refused with a scope: the cluster's CA would vouch for any name, also those of other services.
  'certificate.issue': {
    summary: "Add a certificate that the cluster's CA issues to each node",
    role: 'operator',
    http: { method: 'POST', path: '/certificates/:name/issue' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.certificates.issue(input, actor),
  },
  'certificate.renew': {
    summary: 'Renew a certificate now, or restore its previous version',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/certificates/:name/renew' },
    audit: { input: ({ name, previous = false }) => ({ name, previous }) },
    run: (input, { parts, actor }) => parts.certificates.renew(input, actor),
  },
  'certificate.remove': {
    summary: 'Remove a certificate with its key',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/certificates/:name/remove' },
    audit: { input: ({ name, force = false }) => ({ name, force }) },
    run: async (input, { parts, actor }) => {
      await parts.certificates.remove(input, actor);
      return { name: input.name };
    },
  },
  // Starting and following an order are separate, because streams change nothing.
  'certificate.order': {
    summary: 'Order a certificate from an ACME CA, and keep renewing it',
    role: 'operator',
    http: { method: 'POST', path: '/certificates/:name/order' },
    audit: {
      input: ({ name, hosts, directory = 'letsencrypt', agreeTerms = false, email, dnsProvider }) => ({
        name,
        hosts,
        directory,
        agreeTerms,
        email,
        dnsProvider,
      }),
    },
    run: async (input, { parts, actor }) => {
      await parts.acme.order(input, actor);
      return { name: input.name };
    },
  },
  'certificate.watch-order': {
    summary: 'Follow the order or renewal of a certificate until it ends',
    role: 'operator',
    scope: 'checked',
    http: { method: 'GET', path: '/certificates/:name/order/watch' },
    watch: ({ name }, { parts, signal }) => parts.acme.follow(name, signal),
  },
};
