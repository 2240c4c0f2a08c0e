import type { AcmeOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Orders from ACME CAs. Starting and following are separate, because streams change nothing. */
export const acmeOperations: Rows<AcmeOperations> = {
  'certificate.order': {
    name: 'certificate.order',
    summary: 'Order a certificate from an ACME CA, and keep renewing it',
    role: 'operator',
    stream: false,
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
    name: 'certificate.watch-order',
    summary: 'Follow the order or renewal of a certificate until it ends',
    role: 'operator',
    scope: 'checked',
    stream: true,
    http: { method: 'GET', path: '/certificates/:name/order/watch' },
    watch: ({ name }, { parts, signal }) => parts.acme.follow(name, signal),
  },
};
