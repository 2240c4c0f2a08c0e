import type { Logger, UserOperations } from '@shoal/common';
import type { BaseConfig } from '../../base/config/base-config.js';
import { addNoticeCount } from '../../base/metrics/metric-kinds.js';
import type { ConsoleCertificate } from '../../records/cluster/console-certificate.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { Account } from './account.js';
import { firstRunKey } from './first-run.js';
import { addInvitationRoutes, type InvitationRoutesDeps } from './invitation-routes.js';
import { createLogin } from './login.js';
import { People, type PeopleDeps } from './people.js';
import { Proxies } from './proxies.js';
import { createSessions } from './sessions.js';
import { createUsers, userIdentitiesPrefix, userLinkKey } from './users.js';

export interface OperationDeps {
  readonly people: Pick<People, keyof People>;
  readonly account: Pick<Account, keyof Account>;
}

/** Users and their sessions, and the caller's own account. */
const operations: Rows<Omit<UserOperations, 'account.change-password'>, OperationDeps> = {
  'user.list': {
    summary: 'List users',
    role: 'admin',
    http: { method: 'GET', path: '/users' },
    run: async (_input, { parts }) => ({ users: await parts.people.list() }),
  },
  'user.add': {
    summary: 'Add a user and create an invitation link',
    role: 'admin',
    http: { method: 'POST', path: '/users' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.people.add(input, actor),
  },
  'user.set-role': {
    summary: 'Change the role and scope of a user',
    role: 'admin',
    http: { method: 'POST', path: '/users/:name/role' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.people.setRole(input, actor),
  },
  'user.reset-password': {
    summary: 'Create a link with which a user sets a new password',
    role: 'admin',
    http: { method: 'POST', path: '/users/:name/reset-password' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.people.resetPassword(input, actor),
  },
  'user.disable': {
    summary: 'Block a user and end their sessions',
    role: 'admin',
    http: { method: 'POST', path: '/users/:name/disable' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.people.disable(input.name, actor),
  },
  'user.enable': {
    summary: 'Let a disabled user log in again',
    role: 'admin',
    http: { method: 'POST', path: '/users/:name/enable' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.people.enable(input.name, actor),
  },
  'user.remove': {
    summary: 'Remove a user',
    role: 'admin',
    http: { method: 'POST', path: '/users/:name/remove' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.people.remove(input.name, actor),
  },
  'user.sessions': {
    summary: 'List the sessions of one user or of all',
    role: 'admin',
    http: { method: 'GET', path: '/sessions' },
    run: async ({ name }, { parts, actor }) => ({ sessions: await parts.people.sessions(name, actor) }),
  },
  'user.end-sessions': {
    summary: 'End the sessions of one user or of all',
    role: 'admin',
    http: { method: 'POST', path: '/sessions/end' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.people.endSessions(input, actor),
  },
  'account.get': {
    summary: 'Show your account and sessions',
    role: 'viewer',
    http: { method: 'GET', path: '/account' },
    run: (_input, { parts, actor }) => parts.account.view(actor),
  },
  'account.end-sessions': {
    summary: 'End one of your sessions, or all others',
    role: 'viewer',
    http: { method: 'POST', path: '/account/sessions/end' },
    audit: { input: ({ id, others }) => ({ id, others }) },
    run: (input, { parts, actor }) => parts.account.endSessions(input, actor),
  },
};

export interface FeatureDeps extends Omit<PeopleDeps, 'users' | 'sessions'> {
  readonly config: BaseConfig;
  readonly consoleCertificate: ConsoleCertificate;
  readonly logger: Logger;
}

export const access = feature({
  name: 'users',
  storeKeys: [userIdentitiesPrefix, userLinkKey, firstRunKey],
  operations,
  open(deps: FeatureDeps & InvitationRoutesDeps) {
    const { config, store, consoleCertificate, logger, now } = deps;
    const users = createUsers(store);
    const base = { users, sessions: createSessions(store, now), checkLogin: createLogin(users, now, logger) };
    const proxies = new Proxies(config.http.trustedProxies, now);
    const notices = () => [...consoleCertificate.notices(), ...proxies.notices()];
    return {
      parts: {
        ...base,
        proxies,
        people: new People({ ...deps, ...base }),
        account: new Account({ ...deps, ...base }),
      },
      notices,
      routes: (app) => addInvitationRoutes(app, deps),
      metrics(registry) {
        const help = "Above 0 while the console's own certificate can't be loaded or needs renewal.";
        const codes = /^console-certificate-(unusable|expiring|expired)$/;
        addNoticeCount(registry, 'shoal_console_certificate_problems', help, codes, notices);
      },
    };
  },
});
