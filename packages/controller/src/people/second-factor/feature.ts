import type { SecondFactorOperations } from '@shoal/common';
import { ignoreDiskFull, type UserOperations } from '@shoal/common';
import type { Section } from '../../base/config/base-config.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import type { Account } from '../access/account.js';
import { AccountFactors, type AccountFactorsDeps } from './account-factors.js';
import { LoginFactors } from './login-factors.js';

export interface OperationDeps {
  readonly accountFactors: Pick<AccountFactors, keyof AccountFactors>;
  readonly account: Pick<Account, 'changePassword'>;
}

/** Authenticator apps, passkeys and recovery codes, and the change of a password, which asks for one of them. */
const operations: Rows<
  SecondFactorOperations & Pick<UserOperations, 'account.change-password'>,
  OperationDeps
> = {
  'account.factor.list': {
    summary: 'List your second factors',
    role: 'viewer',
    http: { method: 'GET', path: '/account/factors' },
    run: (_input, { parts, actor }) => parts.accountFactors.list(actor),
  },
  'account.factor.challenge': {
    summary: 'Get a challenge to confirm a change with your passkey',
    role: 'viewer',
    http: { method: 'POST', path: '/account/factors/challenge' },
    audit: { input: () => ({}) },
    run: (_input, { parts, actor }) => parts.accountFactors.challenge(actor),
  },
  'account.factor.add': {
    summary: 'Start to add an authenticator app or a passkey',
    role: 'viewer',
    http: { method: 'POST', path: '/account/factors' },
    audit: { input: ({ kind }) => ({ kind }) },
    run: (input, { parts, actor }) => parts.accountFactors.add(input, actor),
  },
  'account.factor.confirm': {
    summary: 'Confirm your new authenticator app or passkey',
    role: 'viewer',
    http: { method: 'POST', path: '/account/factors/confirm' },
    audit: { input: () => ({}) },
    run: async (input, { parts, actor }) => ({
      recoveryCodes: await parts.accountFactors.confirm(input, actor),
    }),
  },
  'account.factor.remove': {
    summary: 'Remove one of your second factors',
    role: 'viewer',
    http: { method: 'POST', path: '/account/factors/:id/remove' },
    audit: { input: ({ id }) => ({ id }) },
    run: (input, { parts, actor }) => parts.accountFactors.remove(input, actor),
  },
  'account.factor.renew-codes': {
    summary: 'Replace your recovery codes',
    role: 'viewer',
    http: { method: 'POST', path: '/account/recovery-codes' },
    audit: { input: () => ({}) },
    run: async (input, { parts, actor }) => ({
      recoveryCodes: await parts.accountFactors.renewCodes(input, actor),
    }),
  },
  'account.change-password': {
    summary: 'Change your password',
    role: 'viewer',
    http: { method: 'POST', path: '/account/password' },
    audit: { input: () => ({}) },
    run: async (input, { parts, actor }) => {
      await parts.accountFactors.checkAgain({ ...input, password: input.currentPassword }, actor);
      return parts.account.changePassword(input, actor);
    },
  },
  'user.reset-second-factor': {
    summary: 'Remove all second factors of a user',
    role: 'admin',
    http: { method: 'POST', path: '/users/:name/reset-second-factor' },
    audit: { input: ({ name }) => ({ name }) },
    run: ({ name }, { parts, actor }) => parts.accountFactors.reset(name, actor),
  },
};

export interface Settings {
  /** `required`: local users can't log in with a password alone. */
  readonly secondFactor: { readonly required: boolean };
}

const settings: Section<Settings, Settings> = {
  schema: {
    secondFactor: {
      type: 'object',
      additionalProperties: false,
      properties: { required: { type: 'boolean' } },
    },
  },
  defaults: { secondFactor: { required: false } },
  read: ({ secondFactor }) => ({ secondFactor }),
  shared: ({ secondFactor }) => ({ secondFactor }),
};

export interface FeatureDeps extends Omit<AccountFactorsDeps, 'clusterName' | 'isRequired'> {
  readonly config: Settings;
  readonly cluster: { readonly name: string };
  readonly account: Account;
}

export const secondFactor = feature({
  name: 'second factor',
  settings,
  operations,
  async open(deps: FeatureDeps) {
    const components = {
      ...deps,
      clusterName: deps.cluster.name,
      isRequired: deps.config.secondFactor.required,
    };
    const loginFactors = new LoginFactors(components);
    await loginFactors.enforce().catch(ignoreDiskFull);
    return {
      parts: { loginFactors, accountFactors: new AccountFactors(components), account: deps.account },
    };
  },
});
