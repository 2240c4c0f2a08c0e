import type { SigningKeyOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Signing keys, without their private parts. A change affects everyone who validates, so it takes no scope. */
export const signingKeyOperations: Rows<SigningKeyOperations> = {
  'key.list': {
    name: 'key.list',
    summary: 'List the sets of signing keys',
    role: 'viewer',
    scope: 'filtered',
    stream: false,
    http: { method: 'GET', path: '/signing-keys' },
    run: async (_input, { parts }) => ({ sets: parts.signingKeys.list() }),
  },
  'key.get': {
    name: 'key.get',
    summary: 'Show a set of signing keys, its history, and what each node confirms',
    role: 'viewer',
    scope: 'filtered',
    stream: false,
    http: { method: 'GET', path: '/signing-keys/:name' },
    run: async ({ name }, { parts }) => parts.signingKeys.get(name),
  },
  'key.rotate': {
    name: 'key.rotate',
    summary: 'Start the rotation of a signing key, or replace a leaked one at once',
    role: 'operator',
    stream: false,
    http: { method: 'POST', path: '/signing-keys/:name/rotate' },
    audit: { input: ({ name, now = false }) => ({ name, now }) },
    run: (input, { parts, actor }) => parts.signingKeys.rotate(input, actor),
  },
  'key.remove': {
    name: 'key.remove',
    summary: 'Remove a set of signing keys that is no longer used',
    role: 'operator',
    stream: false,
    http: { method: 'POST', path: '/signing-keys/:name/remove' },
    audit: { input: ({ name }) => ({ name }) },
    run: async ({ name }, { parts, actor }) => {
      await parts.signingKeys.remove(name, actor);
      return { name };
    },
  },
};
