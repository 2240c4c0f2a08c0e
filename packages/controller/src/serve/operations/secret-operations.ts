import type { SecretOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/**
 * Secrets, without their values. Operators may set them: they can apply a spec, and a spec can write any
 * secret to a place where they can read it.
 */
export const secretOperations: Rows<SecretOperations> = {
  'secret.set': {
    name: 'secret.set',
    summary: 'Set or change the value of a secret',
    role: 'operator',
    scope: 'checked',
    stream: false,
    http: { method: 'POST', path: '/secrets/:name' },
    audit: { input: ({ name }) => ({ name }) },
    run: ({ name, value }, { parts, actor }) => parts.secrets.set(name, value, actor),
  },
  'secret.list': {
    name: 'secret.list',
    summary: 'List secrets and the services that use them, without values',
    role: 'viewer',
    scope: 'filtered',
    stream: false,
    http: { method: 'GET', path: '/secrets' },
    run: async (_input, { parts }) => ({ secrets: await parts.secrets.list() }),
  },
  'secret.remove': {
    name: 'secret.remove',
    summary: 'Remove a secret with all its values',
    role: 'operator',
    scope: 'checked',
    stream: false,
    http: { method: 'POST', path: '/secrets/:name/remove' },
    audit: { input: ({ name, force = false }) => ({ name, force }) },
    run: async ({ name, force = false }, { parts, actor }) => ({
      name,
      revisions: await parts.secrets.remove(name, force, actor),
    }),
  },
};
