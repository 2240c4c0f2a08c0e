import type { ApiTokenOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** API tokens. Only people get new values, so that someone is responsible for each token. */
export const apiTokenOperations: Rows<ApiTokenOperations> = {
  'api-token.create': {
    name: 'api-token.create',
    summary: 'Create an API token; its value is returned only once',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/api-tokens' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.apiTokens.create(input, actor),
  },
  'api-token.list': {
    name: 'api-token.list',
    summary: 'List API tokens with their rights, expiry and last use',
    role: 'admin',
    stream: false,
    http: { method: 'GET', path: '/api-tokens' },
    run: async (_input, { parts }) => ({ tokens: await parts.apiTokens.list() }),
  },
  'api-token.rotate': {
    name: 'api-token.rotate',
    summary: 'Give an API token a new value; the old one works for a grace period',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/api-tokens/:name/rotate' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.apiTokens.rotate(input, actor),
  },
  'api-token.revoke': {
    name: 'api-token.revoke',
    summary: 'Revoke an API token immediately',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/api-tokens/:name/revoke' },
    audit: { input: (input) => input },
    run: async ({ name }, { parts }) => {
      await parts.apiTokens.revoke(name);
      return { name };
    },
  },
};
