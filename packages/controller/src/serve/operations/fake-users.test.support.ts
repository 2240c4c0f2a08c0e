import type { SessionView, UserView } from '@shoal/common';
import type { AllOperationDeps } from '../../features.js';

const user: UserView = {
  name: 'bo',
  role: 'viewer',
  state: 'active',
  provider: null,
  hasSecondFactor: false,
  createdAt: 1,
  lastLoginAt: 2,
};
const times = { createdAt: 2, usedAt: 3, expiresAt: 4 };
const sessions: SessionView[] = [
  { id: 'a1', user: 'bo', kind: 'cli', address: '::1', client: '', isCurrent: false, ...times },
];
const invite = async () => ({ user, url: 'http://127.0.0.1:9897/invitation#t', expiresAt: 9 });
const change = async () => user;
const end = async () => ({ ended: 1 });

/** Users and accounts with fixed answers. */
export const fakeUsers: Pick<AllOperationDeps, 'people' | 'account'> = {
  people: {
    list: async () => [user],
    add: invite,
    resetPassword: invite,
    setRole: change,
    disable: change,
    enable: change,
    remove: change,
    sessions: async () => sessions,
    endSessions: end,
    resetConsole: async () => 'http://127.0.0.1:9897/first-run?token=t',
  },
  account: { view: async () => ({ user, sessions }), changePassword: end, endSessions: end },
};
