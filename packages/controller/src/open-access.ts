import { createSessions, type Sessions } from './access/sessions.js';
import { createUsers, type Users } from './access/users.js';
import type { Store } from './store/store.js';

export interface AccessComponents {
  readonly store: Store;
  readonly now: () => number;
}

/** The people and programs that may use the controller. */
export interface Access {
  readonly users: Users;
  readonly sessions: Sessions;
}

/** Creates the parts that identify callers, for operations and both servers. */
export async function openAccess({ store, now }: AccessComponents): Promise<Access> {
  return { users: createUsers(store), sessions: createSessions(store, now) };
}
