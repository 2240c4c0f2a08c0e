import type { ApiTokenOperations } from '@shoal/common';
import { addNoticeCount } from '../../base/metrics/metric-kinds.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { ApiTokens, type ApiTokensDeps } from './api-tokens.js';
import { tokenNotices } from './token-notices.js';

export interface OperationDeps {
  readonly apiTokens: Pick<ApiTokens, 'create' | 'list' | 'rotate' | 'resume' | 'revoke'>;
}

/** API tokens. Only people get new values, so that someone is responsible for each token. */
const operations: Rows<ApiTokenOperations, OperationDeps> = {
  'api-token.create': {
    summary: 'Create an API token; its value is returned only once',
    role: 'admin',
    http: { method: 'POST', path: '/api-tokens' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.apiTokens.create(input, actor),
  },
  'api-token.list': {
    summary: 'List API tokens with their rights, expiry and last use',
    role: 'admin',
    http: { method: 'GET', path: '/api-tokens' },
    run: async (_input, { parts }) => ({ tokens: await parts.apiTokens.list() }),
  },
  'api-token.rotate': {
    summary: 'Give an API token a new value; the old one works for a grace period',
    role: 'admin',
    http: { method: 'POST', path: '/api-tokens/:name/rotate' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.apiTokens.rotate(input, actor),
  },
  'api-token.resume': {
    summary: 'Let a suspended API token work again, with the same value',
    role: 'admin',
    http: { method: 'POST', path: '/api-tokens/:name/resume' },
    audit: { input: (input) => input },
    run: ({ name }, { parts, actor }) => parts.apiTokens.resume(name, actor),
  },
  'api-token.revoke': {
    summary: 'Revoke an API token immediately',
    role: 'admin',
    http: { method: 'POST', path: '/api-tokens/:name/revoke' },
    audit: { input: (input) => input },
    run: async ({ name }, { parts }) => {
      await parts.apiTokens.revoke(name);
      return { name };
    },
  },
};

export const apiTokens = feature({
  name: 'API tokens',
  operations,
  open(deps: ApiTokensDeps) {
    const notices = () => tokenNotices(deps.store, deps.now());
    return {
      parts: { apiTokens: new ApiTokens(deps) },
      notices,
      metrics(registry) {
        const help = 'API tokens that expire soon, or expired in the last week.';
        addNoticeCount(
          registry,
          'shoal_api_tokens_expiring',
          help,
          /^api-token-(expiring|expired)$/,
          notices,
        );
      },
    };
  },
});
