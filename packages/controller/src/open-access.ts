import type { Logger } from '@shoal/common';
import { createLogin, type Login } from './access/login.js';
import { createSessions, type Sessions } from './access/sessions.js';
import { createUsers, type Users } from './access/users.js';
import type { Store } from './store/store.js';

export interface AccessComponents {
  readonly store: Store;
  readonly logger: Logger;
  readonly now: () => number;
}

/** The people and programs that may use the controller. */
export interface Access {
  readonly users: Users;
  readonly sessions: Sessions;
  readonly checkLogin: Login;
}

/** Creates the parts that identify callers, for operations and both servers. */
export async function openAccess({ store, logger, now }: AccessComponents): Promise<Access> {
  const users = createUsers(store);
  const sessions = createSessions(store, now);
  const checkLogin = createLogin(users, now, logger);
  return {
    users,
    sessions,
    checkLogin,
  };
}
