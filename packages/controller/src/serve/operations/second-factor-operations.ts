import type { SecondFactorOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Authenticator apps, passkeys and recovery codes. */
export const secondFactorOperations: Rows<SecondFactorOperations> = {
  'account.factor.list': {
    name: 'account.factor.list',
    summary: 'List your second factors',
    role: 'viewer',
    stream: false,
    http: { method: 'GET', path: '/account/factors' },
    run: (_input, { parts, actor }) => parts.accountFactors.list(actor),
  },
  'account.factor.challenge': {
    name: 'account.factor.challenge',
    summary: 'Get a challenge to confirm a change with your passkey',
    role: 'viewer',
    stream: false,
    http: { method: 'POST', path: '/account/factors/challenge' },
    audit: { input: () => ({}) },
    run: (_input, { parts, actor }) => parts.accountFactors.challenge(actor),
  },
  'account.factor.add': {
    name: 'account.factor.add',
    summary: 'Start to add an authenticator app or a passkey',
    role: 'viewer',
    stream: false,
    http: { method: 'POST', path: '/account/factors' },
    audit: { input: ({ kind }) => ({ kind }) },
    run: (input, { parts, actor }) => parts.accountFactors.add(input, actor),
  },
  'account.factor.confirm': {
    name: 'account.factor.confirm',
    summary: 'Confirm your new authenticator app or passkey',
    role: 'viewer',
    stream: false,
    http: { method: 'POST', path: '/account/factors/confirm' },
    audit: { input: () => ({}) },
    run: async (input, { parts, actor }) => ({
      recoveryCodes: await parts.accountFactors.confirm(input, actor),
    }),
  },
  'account.factor.remove': {
    name: 'account.factor.remove',
    summary: 'Remove one of your second factors',
    role: 'viewer',
    stream: false,
    http: { method: 'POST', path: '/account/factors/:id/remove' },
    audit: { input: ({ id }) => ({ id }) },
    run: (input, { parts, actor }) => parts.accountFactors.remove(input, actor),
  },
  'account.factor.renew-codes': {
    name: 'account.factor.renew-codes',
    summary: 'Replace your recovery codes',
    role: 'viewer',
    stream: false,
    http: { method: 'POST', path: '/account/recovery-codes' },
    audit: { input: () => ({}) },
    run: async (input, { parts, actor }) => ({
      recoveryCodes: await parts.accountFactors.renewCodes(input, actor),
    }),
  },
  'user.reset-second-factor': {
    name: 'user.reset-second-factor',
    summary: 'Remove all second factors of a user',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/users/:name/reset-second-factor' },
    audit: { input: ({ name }) => ({ name }) },
    run: ({ name }, { parts, actor }) => parts.accountFactors.reset(name, actor),
  },
};
