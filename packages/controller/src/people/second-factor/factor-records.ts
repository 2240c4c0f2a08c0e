import { openText, ShoalError, sealText } from '@shoal/common';
import { type FactorRecord, noFactors } from '../access/factor-record.js';
import type { User, Users } from '../access/users.js';

/** What checking and adding factors needs. */
export interface FactorDeps {
  readonly users: Users;
  /** The vault's key, or why it is unavailable. */
  readonly sealingKey: Buffer | ShoalError;
  readonly consoleAddress: { readonly url: string };
  /** Authenticator apps show it. */
  readonly clusterName: string;
  readonly now: () => number;
}

/**
 * Changes a user's factors by compare-and-set, so that simultaneous requests can't use a code twice or exceed
 * the limit. A returned `refusal` is thrown after the record is stored.
 */
export async function changeFactors(
  users: Users,
  user: User,
  change: (record: FactorRecord) => FactorRecord & { readonly refusal?: ShoalError },
): Promise<User> {
  let refused: ShoalError | undefined;
  const changed = await users.update(user, (current) => {
    const { refusal, ...secondFactor } = change(current.secondFactor ?? noFactors);
    refused = refusal;
    return { ...current, secondFactor };
  });
  if (refused !== undefined) throw refused;
  return changed;
}

const contextOf = (user: User) => ['shoal authenticator secret', user.id];

/** Encrypts an app's secret for this user's record. @throws ShoalError if the key is unavailable */
export function sealSecret(key: FactorDeps['sealingKey'], user: User, secret: string): string {
  if (ShoalError.is(key)) throw key;
  return sealText(secret, key, contextOf(user)).toString('base64');
}

/** Decrypts an app's secret. @throws ShoalError `failed_precondition` */
export function openSecret(key: FactorDeps['sealingKey'], user: User, sealed: string): string {
  try {
    if (ShoalError.is(key)) throw key;
    return openText(Buffer.from(sealed, 'base64'), key, contextOf(user), "the app's secret");
  } catch (cause) {
    const message =
      "The controller can't check codes from your app: its secrets.key is missing or has changed";
    throw new ShoalError('second-factor-unreadable', message, {
      hint: 'Use a passkey or a recovery code, or ask an administrator to restore that file.',
      cause,
    });
  }
}
