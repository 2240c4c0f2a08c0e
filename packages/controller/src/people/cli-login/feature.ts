import type { CliLoginOperations, Logger } from '@shoal/common';
import type { BaseConfig } from '../../base/config/base-config.js';
import type { Roster } from '../../base/roster/roster.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { type AdminCredentialsDeps, AdminCredentialsKeeper } from './admin-credentials.js';
import { CliLogins, type CliLoginsDeps } from './cli-logins.js';
import { CommandAddresses } from './command-addresses.js';
import { cliLoginsPrefix } from './login-requests.js';
import { renewRegularly } from './renew-regularly.js';
import { addCliLoginRoutes, type CliLoginRoutesDeps } from './routes.js';

export interface OperationDeps {
  readonly cliLogins: Pick<CliLogins, 'fingerprint' | 'get' | 'decide' | 'logOut'>;
  readonly adminCredentials: Pick<AdminCredentialsKeeper, 'rotate'>;
}

/** Credentials of the `shoal` command. */
const operations: Rows<CliLoginOperations, OperationDeps> = {
  'account.cli-login.setup': {
    summary: 'Show the fingerprint by which shoal login recognizes this cluster',
    role: 'viewer',
    http: { method: 'GET', path: '/account/cli-login' },
    run: async (_input, { parts }) => ({ fingerprint: parts.cliLogins.fingerprint }),
  },
  'account.cli-login.get': {
    summary: 'Show which computer asks to log in with this code',
    role: 'viewer',
    http: { method: 'POST', path: '/account/cli-login/find' },
    run: ({ code }, { parts, actor }) => parts.cliLogins.get(code, actor),
  },
  'account.cli-login.approve': {
    summary: 'Approve the shoal login that shows this code; it then acts as you',
    role: 'viewer',
    http: { method: 'POST', path: '/account/cli-login/approve' },
    audit: { input: () => ({}) },
    run: ({ code }, { parts, actor }) => parts.cliLogins.decide(code, 'approved', actor),
  },
  'account.cli-login.deny': {
    summary: 'Deny the login with this code',
    role: 'viewer',
    http: { method: 'POST', path: '/account/cli-login/deny' },
    audit: { input: () => ({}) },
    run: ({ code }, { parts, actor }) => parts.cliLogins.decide(code, 'denied', actor),
  },
  'account.logout': {
    summary: 'End the session that sends this request',
    role: 'viewer',
    http: { method: 'POST', path: '/account/logout' },
    audit: { input: () => ({}) },
    run: async (_input, { parts, actor }) => {
      await parts.cliLogins.logOut(actor);
      return { name: actor.name };
    },
  },
  'controller.rotate-credentials': {
    summary: "Revoke all copies of admin-credentials.json, and write a new one on the controller's host",
    role: 'admin',
    http: { method: 'POST', path: '/controller/rotate-credentials' },
    audit: { input: () => ({}) },
    run: async (_input, { parts }) => ({ file: await parts.adminCredentials.rotate() }),
  },
};

export type FeatureDeps = Omit<
  CliLoginsDeps & AdminCredentialsDeps & CliLoginRoutesDeps,
  'commandAddresses'
> & {
  readonly config: BaseConfig;
  readonly roster?: Roster | undefined;
  readonly logger: Logger;
};

export const cliLogin = feature({
  name: 'credentials of the command',
  storeKeys: [cliLoginsPrefix],
  operations,
  open(deps: FeatureDeps) {
    const commandAddresses = new CommandAddresses(deps.config.grpc, deps.roster);
    const adminCredentials = new AdminCredentialsKeeper({ ...deps, commandAddresses });
    const cliLogins = new CliLogins({ ...deps, commandAddresses });
    return {
      parts: { commandAddresses, adminCredentials, cliLogins },
      routes: (app) => addCliLoginRoutes(app, cliLogins, deps),
      serving: renewRegularly(adminCredentials, deps.roster, deps.logger),
    };
  },
});
