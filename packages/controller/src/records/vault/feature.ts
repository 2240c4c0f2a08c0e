import type { SecretOperations } from '@shoal/common';
import { createNotice, type Notice, type SecretView } from '@shoal/common';
import type { Caller } from '../../base/callers/outside-scope.js';
import { feature } from '../feature/feature.js';
import type { Rows } from '../feature/rows.js';
import type { SecretHistory } from './secret-history.js';
import { Secrets, type SecretsDeps } from './secrets.js';
import type { Vault } from './vault.js';

export interface OperationDeps {
  readonly secrets: Pick<Secrets, 'set' | 'list' | 'remove' | 'recipient'>;
}

/**
 * Secrets, without their values. Operators may set them: they can apply a spec, and a spec can write any
 * secret to a place where they can read it.
 */
const operations: Rows<SecretOperations, OperationDeps> = {
  'secret.set': {
    summary: 'Set or change the value of a secret',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/secrets/:name' },
    audit: { input: ({ name }) => ({ name }) },
    run: ({ name, value, basedOn }, { parts, actor }) => parts.secrets.set(name, value, actor, { basedOn }),
  },
  'secret.recipient': {
    summary: "Show the cluster's public age key, for encrypting secrets with SOPS",
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/secret-recipient' },
    run: async (_input, { parts }) => ({ recipient: await parts.secrets.recipient() }),
  },
  'secret.list': {
    summary: 'List secrets and the services that use them, without values',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/secrets' },
    run: async (_input, { parts }) => ({ secrets: await parts.secrets.list() }),
  },
  'secret.remove': {
    summary: 'Remove a secret with all its values',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/secrets/:name/remove' },
    audit: { input: ({ name, force = false }) => ({ name, force }) },
    run: async ({ name, force = false, basedOn }, { parts, actor }) => ({
      name,
      revisions: await parts.secrets.remove(name, force, actor, { basedOn }),
    }),
  },
};

function lockedNotices({ problem }: Vault): Notice[] {
  if (problem === undefined) return [];
  const text = `Secrets can't be decrypted: ${problem.message}`;
  return [
    createNotice({
      code: 'secrets-locked',
      severity: 'critical',
      subject: { kind: 'controller', name: '' },
      text,
    }),
  ];
}

export interface FeatureDeps extends Omit<SecretsDeps, 'history'> {
  readonly secretHistory: SecretHistory;
  readonly vault: Vault;
  readonly scopes: {
    checkSecret(name: string, caller: Caller): Promise<void>;
    usableSecrets(all: readonly SecretView[], caller: Caller): Promise<readonly SecretView[]>;
  };
}

export const secrets = feature({
  name: 'secrets',
  operations,
  open(deps: FeatureDeps) {
    const notices = () => lockedNotices(deps.vault);
    return {
      parts: { secrets: new Secrets({ ...deps, history: deps.secretHistory }) },
      notices,
      scopedNotices: notices,
    };
  },
  scoped: ({ secrets, scopes }, { caller }) => ({
    secrets: {
      recipient: () => secrets.recipient(),
      list: async () => scopes.usableSecrets(await secrets.list(), caller),
      set: (name, value, actor, options) =>
        secrets.set(name, value, actor, { ...options, check: () => scopes.checkSecret(name, caller) }),
      remove: (name, force, actor, options) =>
        secrets.remove(name, force, actor, { ...options, check: () => scopes.checkSecret(name, caller) }),
    },
  }),
});
