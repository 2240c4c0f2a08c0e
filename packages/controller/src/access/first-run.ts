import { ShoalError } from '@shoal/common';
import { auditWrite } from '../audit/audit.js';
import { getJson, pagesUnder, putJson } from '../store/json.js';
import { keys } from '../store/keys.js';
import type { Store, Write } from '../store/store.js';
import { checkPassword, hashPassword } from './password.js';
import { hashOf, isSecretOf, newSecret } from './secrets.js';
import { checkUserName } from './user-name.js';
import { createUsers, newUser, type User } from './users.js';

const key = 'first-run';

interface FirstRunToken {
  readonly hash: string;
}

/** Creates a new token, which invalidates earlier ones; undefined if there are users already. */
export async function offerFirstRun(store: Store): Promise<string | undefined> {
  if (await createUsers(store).exist()) return undefined;
  return createToken(store, []);
}

/** Removes all users and their sessions. Returns a new first-run link to the console at `url`. */
export async function repeatFirstRun(store: Store, url: string): Promise<string> {
  const writes: Write[] = [];
  for (const prefix of [keys.users, keys.sessions]) {
    for await (const page of pagesUnder(store, prefix))
      writes.push(...page.map((entry): Write => ({ type: 'delete', key: entry.key })));
  }
  return firstRunLink(url, await createToken(store, writes));
}

/** The page of the console at `url` that accepts the token. */
export function firstRunLink(url: string, token: string): string {
  return `${url}/first-run?token=${token}`;
}

async function createToken(store: Store, alongside: readonly Write[]): Promise<string> {
  const token = newSecret();
  await store.transact({
    writes: [...alongside, putJson(key, { hash: hashOf(token) } satisfies FirstRunToken)],
  });
  return token;
}

/**
 * Creates the first administrator and deletes the token, in one transaction with the audit record.
 *
 * @throws ShoalError `permission_denied` if the token is from an earlier start, `failed_precondition` if it
 * was used
 */
export async function completeFirstRun(
  store: Store,
  input: { readonly token: string; readonly name: string; readonly password: string },
  now: number,
): Promise<User> {
  const offered = await getJson<FirstRunToken>(store, key);
  if (offered === undefined) {
    throw linkUsed();
  }
  if (!isSecretOf(input.token, offered.value.hash)) {
    throw new ShoalError('first-run-link-outdated', 'The first-run link is no longer valid', {
      hint: "Each start of the controller creates a new link. Use the newest one in the controller's log.",
    });
  }
  const name = checkUserName(input.name);
  checkPassword(input.password, input.name);
  const password = await hashPassword(input.password);
  const { user, compare, write } = newUser({ name, role: 'admin', password, createdAt: now });
  const record = auditWrite({
    at: now,
    actor: { name: user.name, door: 'http' },
    operation: 'user.first-run',
    input: { name: user.name, role: user.role },
    outcome: 'ok',
  });
  const { committed } = await store.transact({
    compare: [compare, { key, modRevision: offered.modRevision }],
    writes: [write, record, { type: 'delete', key }],
  });
  if (committed) return user;
  throw linkUsed();
}

function linkUsed(): ShoalError {
  return new ShoalError('first-run-link-used', 'The first-run link was already used', {
    hint: 'Log in instead.',
  });
}
