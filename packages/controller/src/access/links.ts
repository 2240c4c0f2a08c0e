import type { Actor } from '../audit/actor.js';
import { getJson, type Stored } from '../store/json.js';
import { keys } from '../store/keys.js';
import { isRestored } from '../store/restored.js';
import type { Store, Transaction } from '../store/store.js';
import { createUsers, type User, type UserReference } from './users.js';

/** A one-time link as it is stored. */
export interface Link {
  /** The hash of its token. */
  readonly hash: string;
  /** ms since the epoch */
  readonly expiresAt?: number;
  /** The person who created it, and therefore knows it. */
  readonly creator?: UserReference;
}

/** A link with which a user sets a password. A user has one at most. */
export interface UserLink extends Link {
  readonly name: string;
}

/** The `creator` of a new link. Tokens and `admin-credentials.json` aren't people. */
export async function creatorOf(store: Store, actor: Actor): Promise<Pick<Link, 'creator'>> {
  if (actor.credential?.kind !== 'session') return {};
  const { name, id } = await createUsers(store).require(actor.name);
  return { creator: { name, id } };
}

/** Whether a link hasn't expired, and its creator is still an admin. */
export async function isLinkValid(store: Store, { expiresAt, creator }: Link, now: number): Promise<boolean> {
  if (expiresAt !== undefined && now >= expiresAt) return false;
  if (creator === undefined) return true;
  const user = await createUsers(store).get(creator.name);
  return user?.role === 'admin' && user.id === creator.id && !user.disabled;
}

/** The valid link of a user. One from a backup isn't valid, because it may have been used since. */
export async function validUserLink(
  store: Store,
  userId: string,
  now: number,
): Promise<Stored<UserLink> | undefined> {
  const key = keys.userLink(userId);
  const link = await getJson<UserLink>(store, key);
  if (link === undefined || (await isRestored(store, key))) return undefined;
  return (await isLinkValid(store, link.value, now)) ? link : undefined;
}

/** Deletes a user's link. */
export function linkRemoval({ id }: User): Transaction {
  return { writes: [{ type: 'delete', key: keys.userLink(id) }] };
}
