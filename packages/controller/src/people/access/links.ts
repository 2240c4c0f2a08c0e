import type { Actor } from '../../base/callers/actor.js';
import { getJson, type Stored } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { isRestored } from '../../base/store/restored.js';
import type { Store, Transaction } from '../../base/store/store.js';
import { suspensionOf } from './suspension.js';
import { type AdminReference, createUsers, isStillAdmin, type User, userLinkKey } from './users.js';

/** A one-time link as it is stored. */
export interface Link {
  /** The hash of its token. */
  readonly hash: string;
  /** ms since the epoch */
  readonly expiresAt?: number;
  /** The person who created it, and therefore knows it. */
  readonly creator?: AdminReference;
  /** The API token that created it, with the start of its value's hash. */
  readonly apiToken?: { readonly name: string; readonly id: string };
  /** The generation of the admin credentials that created it. */
  readonly adminGeneration?: number;
}

/** The part of a stored API token that identifies its values. */
type TokenHashes = Partial<
  Record<'current' | 'previous', { readonly hash: string; readonly owner?: AdminReference }>
>;

/** A link with which a user sets a password. A user has one at most. */
export interface UserLink extends Link {
  readonly name: string;
}

/** Admin credentials with a lower generation are revoked. 0: none are. */
export async function adminGenerationOf(store: Store): Promise<number> {
  return (await getJson<number>(store, keys.adminGeneration))?.value ?? 0;
}

/** The fields of a new link that say who created it. */
export async function creatorOf(store: Store, actor: Actor): Promise<Omit<Link, 'hash' | 'expiresAt'>> {
  const { credential } = actor;
  if (credential?.kind === 'token')
    return { apiToken: { name: actor.name.replace(/^token:/, ''), id: credential.id } };
  if (credential?.kind !== 'session') return { adminGeneration: await adminGenerationOf(store) };
  const { name, id, adminTerm } = await createUsers(store).require(actor.name);
  return { creator: { name, id, ...(adminTerm && { adminTerm }) } };
}

/** Whether a link hasn't expired, and its creator wasn't demoted, removed, revoked or suspended. */
export async function isLinkValid(store: Store, link: Link, now: number): Promise<boolean> {
  const { expiresAt, creator, apiToken, adminGeneration } = link;
  if (expiresAt !== undefined && now >= expiresAt) return false;
  if (adminGeneration !== undefined) return adminGeneration >= (await adminGenerationOf(store));
  if (apiToken !== undefined) {
    const token = (await getJson<TokenHashes>(store, keys.apiToken(apiToken.name)))?.value;
    const used = [token?.current, token?.previous].find((value) => value?.hash.startsWith(apiToken.id));
    return used !== undefined && (await suspensionOf(store, apiToken.name, used)) === undefined;
  }
  return creator === undefined || isStillAdmin(store, creator);
}

/** The valid link of a user. One from a backup isn't valid, because it may have been used since. */
export async function validUserLink(
  store: Store,
  userId: string,
  now: number,
): Promise<Stored<UserLink> | undefined> {
  const key = userLinkKey(userId);
  const link = await getJson<UserLink>(store, key);
  if (link === undefined || (await isRestored(store, key))) return undefined;
  return (await isLinkValid(store, link.value, now)) ? link : undefined;
}

/** Deletes a user's link. */
export function linkRemoval({ id }: User): Transaction {
  return { writes: [{ type: 'delete', key: userLinkKey(id) }] };
}
