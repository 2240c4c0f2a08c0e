import { ShoalError } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { commitWithRetry, getJson, putJson } from '../../base/store/json.js';
import type { Store, Write } from '../../base/store/store.js';
import { auditWrite } from '../../records/audit/audit.js';
import { creatorOf, isLinkValid, type Link } from './links.js';
import { hashNewPassword } from './password-policy.js';
import { hashOf, isSecretOf, newSecret } from './secrets.js';
import { createSessions } from './sessions.js';
import { checkUserName } from './user-name.js';
import { createUsers, isLocalAdmin, newUser, ownedKeys, requireLocal, type User, userKey } from './users.js';

export const firstRunKey = 'first-run';
/** How long a link is valid in a cluster that has users. */
const resetMs = 3_600_000;

const deletions = (keys: readonly string[]) => keys.map((key): Write => ({ type: 'delete', key }));

/** Invalidates the earlier token. Returns a new one, unless there are users already. */
export async function offerFirstRun(store: Store): Promise<string | undefined> {
  if (!(await createUsers(store).exist())) return createToken(store, {}, []);
  if ((await store.get(firstRunKey)) !== undefined)
    await store.transact({ writes: deletions([firstRunKey]) });
  return undefined;
}

/** Whether a link was handed out that somebody may still need. */
export async function isFirstRunPending(store: Store): Promise<boolean> {
  const link = (await getJson<Link>(store, firstRunKey))?.value;
  return link !== undefined && (link.expiresAt !== undefined || !(await createUsers(store).exist()));
}

/**
 * Returns a new token. If there is only one user, that user is removed at once, because the password may be
 * stolen. In a team, it isn't known whose password is meant until the link is used.
 */
export async function repeatFirstRun(store: Store, actor: Actor, now: number): Promise<string> {
  const [user, ...others] = await createUsers(store).list();
  const origin = await creatorOf(store, actor);
  if (user === undefined) return createToken(store, origin, []);
  if (others.length > 0 || !isLocalAdmin(user))
    return createToken(store, { expiresAt: now + resetMs, ...origin }, []);
  // A person who asks is the user that is removed, so the link can't depend on them.
  const { creator: _, ...credential } = origin;
  const token = await createToken(store, credential, deletions([userKey(user.name), ...ownedKeys(user)]));
  await createSessions(store, () => now).endAll(user);
  return token;
}

/** The page of the console at `url` that accepts the token. */
export function firstRunLink(url: string, token: string): string {
  return `${url}/first-run?token=${token}`;
}

async function createToken(
  store: Store,
  limits: Omit<Link, 'hash'>,
  alongside: readonly Write[],
): Promise<string> {
  const token = newSecret();
  await store.transact({ writes: [...alongside, putJson(firstRunKey, { ...limits, hash: hashOf(token) })] });
  return token;
}

/**
 * Creates an administrator and deletes the token, in one transaction with the audit record. A local user with
 * the same name is replaced, and loses sessions and second factor.
 *
 * @throws ShoalError `permission_denied` if the token is no longer valid, `failed_precondition` if it was used
 */
export async function completeFirstRun(
  store: Store,
  input: {
    readonly token: string;
    readonly name: string;
    readonly password: string;
    readonly address: string;
  },
  now: number,
): Promise<User> {
  await checkFirstRunToken(store, input.token, now);
  const name = checkUserName(input.name);
  const password = await hashNewPassword(store, input.password, name);
  const { user, write } = newUser({ name, role: 'admin', password, createdAt: now });
  const actor = { name, door: 'http', address: input.address } as const;
  const replaced = await commitWithRetry(store, `User ${name}`, async () => {
    const modRevision = await checkFirstRunToken(store, input.token, now);
    const earlier = await getJson<User>(store, write.key);
    const dropped = earlier === undefined ? [] : ownedKeys(requireLocal(earlier.value, 'password'));
    const record = auditWrite({
      at: now,
      actor,
      operation: 'user.first-run',
      input: { name, role: user.role, ...(earlier && { replaced: true }) },
      outcome: 'ok',
    });
    const compare = [
      { key: firstRunKey, modRevision },
      { key: write.key, modRevision: earlier?.modRevision ?? 0 },
    ];
    const writes = [write, record, ...deletions([firstRunKey, ...dropped])];
    return { result: earlier?.value, transaction: { compare, writes } };
  });
  if (replaced !== undefined) await createSessions(store, () => now).endAll(replaced);
  return user;
}

/** Returns the store revision of a valid token. Throws like `completeFirstRun`. */
export async function checkFirstRunToken(store: Store, token: string, now: number): Promise<number> {
  const offered = await getJson<Link>(store, firstRunKey);
  if (offered === undefined) throw linkUsed();
  const { value: link, modRevision } = offered;
  if (isSecretOf(token, link.hash) && (await isLinkValid(store, link, now))) {
    // The link in the log never expires, so it must end when an admin has joined by invitation instead.
    if (link.expiresAt !== undefined || !(await createUsers(store).list()).some(isLocalAdmin))
      return modRevision;
    if ((await store.get(firstRunKey)) === undefined) throw linkUsed();
  }
  throw new ShoalError('first-run-link-outdated', 'The first-run link is no longer valid', {
    hint: "Use the newest one in the controller's log, or create one on its host: shoal console reset",
  });
}

function linkUsed(): ShoalError {
  return new ShoalError('first-run-link-used', 'The first-run link was already used', {
    hint: 'Log in instead.',
  });
}
