import { type Role, ShoalError } from '@shoal/common';
import { decodeJson, putJson } from '../store/json.js';
import { keys } from '../store/keys.js';
import type { Compare, Store, Write } from '../store/store.js';
import type { PasswordHash } from './password.js';

/** A user of the console. */
export interface User {
  readonly name: string;
  readonly role: Role;
  readonly password: PasswordHash;
  /** ms since the epoch */
  readonly createdAt: number;
}

const prefix = keys.users;

/** @throws ShoalError `invalid_input` if the name isn't allowed */
export function checkUserName(name: string): void {
  if (/^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$/.test(name)) return;
  const message =
    'The user name must have 1 to 64 letters, digits or . _ @ - and start with a letter or digit';
  throw new ShoalError('user-name-invalid', message, { problems: [{ path: '/name', message }] });
}

/** The users in the store. */
export interface Users {
  get(name: string): Promise<User | undefined>;
  /** Whether there are users. */
  exist(): Promise<boolean>;
}

export function createUsers(store: Store): Users {
  return {
    async get(name) {
      const entry = await store.get(`${prefix}${name}`);
      return entry === undefined ? undefined : decodeJson<User>(entry);
    },
    async exist() {
      return (await store.list(prefix, { limit: 1 })).length > 0;
    },
  };
}

/** The comparison and the write that create a user, if the name isn't taken. */
export function newUser(user: User): { readonly compare: Compare; readonly write: Write } {
  const key = `${prefix}${user.name}`;
  return { compare: { key, modRevision: 0 }, write: putJson(key, user) };
}
