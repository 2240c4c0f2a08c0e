import { randomUUID } from 'node:crypto';
import { type Rights, ShoalError } from '@shoal/common';
import {
  commitWithRetry,
  decodeJson,
  getJson,
  listJson,
  pagesUnder,
  putJson,
  type Stored,
} from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Compare, Store, Transaction, Write } from '../../base/store/store.js';
import type { FactorRecord } from './factor-record.js';
import type { PasswordHash } from './password.js';
import { hashOf } from './secrets.js';
import { nameKey } from './user-name.js';

export const userIdentitiesPrefix = 'user-identities/';
export const userLinkKey = (userId: string): string => `user-links/${userId}`;

/** Who a person is at a single sign-on provider. Unlike a name, this never changes. */
export interface ProviderIdentity {
  readonly issuer: string;
  readonly subject: string;
}

/** A person. Times are ms since the epoch. */
export interface User extends Rights {
  /** Random, so that a later user with the same name inherits nothing. */
  readonly id: string;
  readonly name: string;
  readonly createdAt: number;
  /** Absent until an invitation or a reset is completed, and for users of a provider. */
  readonly password?: PasswordHash;
  /** When the password was last set or reset. */
  readonly passwordChangedAt?: number;
  readonly secondFactor?: FactorRecord;
  readonly provider?: ProviderIdentity;
  readonly disabled?: boolean;
  readonly lastLoginAt?: number;
  /** Rises whenever the user becomes an admin again, so that what they issued before stays invalid. Absent: never. */
  readonly adminTerm?: number;
}

/** Selects a user. With an id, a later user of the same name doesn't match. */
export interface UserReference {
  readonly name: string;
  readonly id?: string;
}

/** An admin who has issued something, which only lasts as long as they stay one. */
export interface AdminReference extends UserReference, Pick<User, 'adminTerm'> {}

/** The users in the store. Names match by `nameKey`. `alongside` commits together with the change. */
export interface Users {
  get(name: string): Promise<User | undefined>;
  /** @throws ShoalError `user-not-found` */
  require(name: string): Promise<User>;
  byProvider(identity: ProviderIdentity): Promise<User | undefined>;
  /** Sorted by name. */
  list(): Promise<User[]>;
  /** Whether there are users. */
  exist(): Promise<boolean>;
  /**
   * The caller checks name and rights.
   * @throws ShoalError `user-exists`
   */
  create(fields: Omit<User, 'id'>, alongside?: Transaction): Promise<User>;
  /**
   * Changes a user by compare-and-set. `change` can run several times, may throw, and returns undefined for no
   * change. It must keep id, name and provider.
   *
   * @throws ShoalError `user-not-found`, `last-admin`
   */
  update(
    who: UserReference,
    change: (user: User) => User | undefined,
    alongside?: Transaction,
  ): Promise<User>;
  /** @throws ShoalError `user-not-found`, `last-admin` */
  remove(who: UserReference): Promise<User>;
}

/** The key of a user. Anything that is typed as a name gives a key that the store accepts. */
export function userKey(name: string): string {
  return `${keys.users}${nameKey(name).slice(0, 300).replaceAll('\0', ' ')}`;
}

/** The keys besides the record itself that are deleted with a user. */
export function ownedKeys({ id, provider }: User): string[] {
  return [userLinkKey(id), ...(provider === undefined ? [] : [identityKey(provider)])];
}

function identityKey({ issuer, subject }: ProviderIdentity): string {
  return `${userIdentitiesPrefix}${hashOf(JSON.stringify([issuer, subject]))}`;
}

function isAdmin(user: User): boolean {
  return user.role === 'admin' && user.disabled !== true;
}

/** Whether the user hasn't been removed, demoted or disabled since the reference was made. */
export async function isStillAdmin(store: Store, { name, id, adminTerm }: AdminReference): Promise<boolean> {
  const user = await createUsers(store).get(name);
  return user !== undefined && isAdmin(user) && user.id === id && user.adminTerm === adminTerm;
}

/** Whether the user is an admin who can log in without a provider. */
export function isLocalAdmin(user: User): boolean {
  return isAdmin(user) && user.password !== undefined;
}

/** A user with another password, or with none. */
export function withPassword(user: User, password: PasswordHash | undefined, now: number): User {
  const { password: _, passwordChangedAt = 0, ...rest } = user;
  // The time always rises, because logins in progress notice the change by it.
  return { ...rest, ...(password && { password }), passwordChangedAt: Math.max(now, passwordChangedAt + 1) };
}

/** @throws ShoalError `user-from-provider` if single sign-on manages the user */
export function requireLocal(user: User, what: 'role' | 'password' | 'second factor'): User {
  if (user.provider === undefined) return user;
  throw new ShoalError('user-from-provider', `User ${user.name} logs in by single sign-on`, {
    hint: `Change the ${what} at the provider, ${user.provider.issuer}`,
  });
}

/** A user with a new id, and the comparison and write that create it if the name isn't taken. */
export function newUser(fields: Omit<User, 'id'>): { user: User; compare: Compare; write: Write } {
  const user = { ...fields, id: randomUUID() };
  const key = userKey(user.name);
  return { user, compare: { key, modRevision: 0 }, write: putJson(key, user) };
}

/** The users of a store. Holds no state of its own. */
export function createUsers(store: Store): Users {
  const get = async (name: string) => (await getJson<User>(store, userKey(name)))?.value;
  return {
    get,
    require: async (name) => (await read(store, { name })).value,
    async byProvider(identity) {
      const name = await getJson<string>(store, identityKey(identity));
      return name && get(name.value);
    },
    list: async () =>
      (await listJson<User>(store, keys.users)).sort((a, b) => a.name.localeCompare(b.name, 'en')),
    exist: async () => (await store.list(keys.users, { limit: 1 })).length > 0,
    create: (fields, alongside) => create(store, fields, alongside),
    update: (who, change, alongside) =>
      commitWithRetry(store, `User ${who.name}`, async () => {
        const present = await read(store, who);
        const changed = change(present.value);
        if (changed === undefined) return { result: present.value };
        const isPromoted = isAdmin(changed) && !isAdmin(present.value);
        const next = isPromoted ? { ...changed, adminTerm: (changed.adminTerm ?? 0) + 1 } : changed;
        const compare = [...(await conditions(store, present, next)), ...(alongside?.compare ?? [])];
        const writes = [putJson(userKey(who.name), next), ...(alongside?.writes ?? [])];
        return { result: next, transaction: { compare, writes } };
      }),
    remove: (who) =>
      commitWithRetry(store, `User ${who.name}`, async () => {
        const present = await read(store, who);
        const owned = [userKey(who.name), ...ownedKeys(present.value)];
        const writes = owned.map((key): Write => ({ type: 'delete', key }));
        return { result: present.value, transaction: { compare: await conditions(store, present), writes } };
      }),
  };
}

async function read(store: Store, { name, id }: UserReference): Promise<Stored<User>> {
  const stored = await getJson<User>(store, userKey(name));
  if (stored !== undefined && (id === undefined || stored.value.id === id)) return stored;
  throw new ShoalError('user-not-found', `No such user: ${name}`, { hint: 'To list them: shoal user ls' });
}

async function create(store: Store, fields: Omit<User, 'id'>, alongside?: Transaction): Promise<User> {
  const { user, compare, write } = newUser(fields);
  const index = user.provider === undefined ? [] : [putJson(identityKey(user.provider), user.name)];
  const { committed } = await store.transact({
    compare: [compare, ...index.map(({ key }) => ({ key, modRevision: 0 })), ...(alongside?.compare ?? [])],
    writes: [write, ...index, ...(alongside?.writes ?? [])],
  });
  if (committed) return user;
  throw new ShoalError('user-exists', `User ${user.name} already exists`, {
    hint: 'Choose another name. Upper and lower case count as the same.',
  });
}

/**
 * The conditions for changing a user, or for removing one (no `next`). If that costs a local admin, another
 * must remain. That one is compared too, so two admins can't remove each other at the same time.
 */
async function conditions(store: Store, present: Stored<User>, next?: User): Promise<Compare[]> {
  const { name } = present.value;
  const unchanged = { key: userKey(name), modRevision: present.modRevision };
  if (!isLocalAdmin(present.value) || (next !== undefined && isLocalAdmin(next))) return [unchanged];
  for await (const page of pagesUnder(store, keys.users)) {
    const other = page.find((entry) => entry.key !== unchanged.key && isLocalAdmin(decodeJson<User>(entry)));
    if (other !== undefined) return [unchanged, { key: other.key, modRevision: other.modRevision }];
  }
  throw new ShoalError('last-admin', `User ${name} is the last admin who can log in with a password`, {
    hint: 'Add another admin first, and wait until they have set a password: shoal user add NAME --role admin',
  });
}
