import { type ErrorReason, ShoalError } from '@shoal/common';
import { getJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { hashPassword, type PasswordHash } from './password.js';
import { hashOf } from './secrets.js';

const shortest = 12;
const longest = 256;

const folded = (text: string) => text.normalize('NFKC').toLowerCase();

function refuse(reason: ErrorReason, message: string): never {
  throw new ShoalError(reason, message, { problems: [{ path: '/password', message }] });
}

/**
 * Checks a new password: 12 to 256 characters, not common, and not made from a name that anyone would try.
 * @throws ShoalError `invalid_input`
 */
export async function checkPassword(
  password: string,
  names: { readonly user: string; readonly cluster: string },
): Promise<void> {
  const { length } = [...password];
  if (length < shortest)
    refuse('password-too-short', `The password has ${length} characters, but needs at least ${shortest}`);
  if (length > longest) refuse('password-too-long', `The password has more than ${longest} characters`);
  const text = folded(password);
  for (const [what, name] of Object.entries({ product: 'shoal', ...names })) {
    if (text.includes(folded(name)) && length < [...name].length + shortest)
      refuse('password-like-name', `The password is too similar to the ${what} name`);
  }
  const [, repeated = text] = /^(.+?)\1+$/su.exec(text) ?? [];
  if ((repeated !== text && repeated.length < shortest) || (await isCommon(text)))
    refuse('password-common', 'The password is too common or too simple. Try a few random words');
}

async function isCommon(text: string): Promise<boolean> {
  const { commonPasswords, digits } = await import('./generated/common-passwords.js');
  return commonPasswords.includes(hashOf(text).slice(0, digits));
}

/** `checkPassword` with the name of the cluster in this store. */
export async function checkNewPassword(store: Store, password: string, user: string): Promise<void> {
  const cluster = (await getJson<{ name: string }>(store, keys.cluster))?.value.name ?? 'shoal';
  await checkPassword(password, { user, cluster });
}

/**
 * Checks a user's new password, and returns its hash.
 * @throws ShoalError `invalid_input`
 */
export async function hashNewPassword(store: Store, password: string, user: string): Promise<PasswordHash> {
  await checkNewPassword(store, password, user);
  return hashPassword(password);
}
