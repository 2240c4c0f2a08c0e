import type { CliLoginOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Credentials of the `shoal` command. */
export const cliLoginOperations: Rows<CliLoginOperations> = {
  'account.cli-login.setup': {
    name: 'account.cli-login.setup',
    summary: 'Show the fingerprint by which shoal login recognizes this cluster',
    role: 'viewer',
    stream: false,
    http: { method: 'GET', path: '/account/cli-login' },
    run: async (_input, { parts }) => ({ fingerprint: parts.cliLogins.fingerprint }),
  },
  'account.cli-login.get': {
    name: 'account.cli-login.get',
    summary: 'Show which computer asks to log in with this code',
    role: 'viewer',
    stream: false,
    http: { method: 'POST', path: '/account/cli-login/find' },
    run: ({ code }, { parts, actor }) => parts.cliLogins.get(code, actor),
  },
  'account.cli-login.approve': {
    name: 'account.cli-login.approve',
    summary: 'Let the command that shows this code log in as you',
    role: 'viewer',
    stream: false,
    http: { method: 'POST', path: '/account/cli-login/approve' },
    audit: { input: () => ({}) },
    run: ({ code }, { parts, actor }) => parts.cliLogins.decide(code, 'approved', actor),
  },
  'account.cli-login.deny': {
    name: 'account.cli-login.deny',
    summary: 'Deny the login with this code',
    role: 'viewer',
    stream: false,
    http: { method: 'POST', path: '/account/cli-login/deny' },
    audit: { input: () => ({}) },
    run: ({ code }, { parts, actor }) => parts.cliLogins.decide(code, 'denied', actor),
  },
  'account.logout': {
    name: 'account.logout',
    summary: 'End the session that sends this request',
    role: 'viewer',
    stream: false,
    http: { method: 'POST', path: '/account/logout' },
    audit: { input: () => ({}) },
    run: async (_input, { parts, actor }) => {
      await parts.cliLogins.logOut(actor);
      return { name: actor.name };
    },
  },
  'controller.rotate-credentials': {
    name: 'controller.rotate-credentials',
    summary: "Revoke all copies of admin-credentials.json, and write a new one on the controller's host",
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/controller/rotate-credentials' },
    audit: { input: () => ({}) },
    run: async (_input, { parts }) => ({ file: await parts.adminCredentials.rotate() }),
  },
};
