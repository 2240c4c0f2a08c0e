import { ShoalError } from '@shoal/common';
import { putJson } from '../../base/store/json.js';
import type { Store, Write } from '../../base/store/store.js';
import { auditWrite } from '../../records/audit/audit.js';
import { type Link, linkRemoval, type UserLink, validUserLink } from './links.js';
import { hashNewPassword } from './password-policy.js';
import { hashOf, isSecretOf, newSecret } from './secrets.js';
import { createSessions } from './sessions.js';
import { createUsers, type User, userLinkKey, withPassword } from './users.js';

/** The token of a new link for a user, and the write that replaces the earlier link. */
export function newInvitation(
  { id, name }: User,
  limits: Omit<Link, 'hash'>,
): { token: string; write: Write } {
  const token = `${id}.${newSecret()}`;
  const link: UserLink = { ...limits, name, hash: hashOf(token) };
  return { token, write: putJson(userLinkKey(id), link) };
}

/**
 * The user that a link is for. This doesn't use the link up.
 * @throws ShoalError `invitation-invalid`
 */
export async function invitedUser(store: Store, token: string, now: number): Promise<User> {
  return (await open(store, token, now)).user;
}

/**
 * Sets the password and deletes the link, in one transaction with the audit record. It starts no session, so a
 * link can't bypass the second factor.
 *
 * @throws ShoalError `invitation-invalid`; `invalid_input` for the password, which leaves the link valid
 */
export async function acceptInvitation(
  store: Store,
  input: { readonly token: string; readonly password: string; readonly address: string },
  now: number,
): Promise<User> {
  const { user, modRevision } = await open(store, input.token, now);
  const password = await hashNewPassword(store, input.password, user.name);
  const actor = { name: user.name, door: 'http', address: input.address } as const;
  const record = auditWrite({ at: now, actor, operation: 'user.set-password', input: {}, outcome: 'ok' });
  await createUsers(store)
    .update(user, (present) => withPassword(present, password, now), {
      compare: [{ key: userLinkKey(user.id), modRevision }],
      writes: [...linkRemoval(user).writes, record],
    })
    .catch(async (error: unknown) => {
      // If the link was used or replaced meanwhile, report that.
      await open(store, input.token, now);
      throw error;
    });
  await createSessions(store, () => now).endAll(user);
  return user;
}

async function open(store: Store, token: string, now: number): Promise<{ user: User; modRevision: number }> {
  const [, id] = /^([\da-f-]{36})\./.exec(token) ?? [];
  const link = id === undefined ? undefined : await validUserLink(store, id, now);
  if (link !== undefined && isSecretOf(token, link.value.hash)) {
    const user = await createUsers(store).get(link.value.name);
    if (user !== undefined && user.id === id && !user.disabled)
      return { user, modRevision: link.modRevision };
  }
  throw new ShoalError(
    'invitation-invalid',
    'This link was already used, is no longer valid, or is incomplete',
    {
      hint: 'If you have set your password, log in. Otherwise ask an admin for a new link.',
    },
  );
}
