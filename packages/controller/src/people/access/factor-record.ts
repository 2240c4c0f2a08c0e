import type { FactorView } from '@shoal/common';

/** An authenticator app. A step is a period of 30 seconds, counted from the epoch. */
export interface StoredApp extends FactorView {
  readonly sealedSecret: string;
  /** Codes up to this step are used. */
  readonly lastStep: number;
  /** Later steps whose codes were entered too early. They never become valid. */
  readonly earlySteps: readonly number[];
}

/** A passkey. Bytes are in base64url. */
export interface StoredPasskey extends FactorView {
  readonly credentialId: string;
  readonly publicKey: string;
  readonly counter: number;
  /** The host name that it works for. */
  readonly host: string;
}

/** A factor that isn't confirmed yet. */
export type PendingFactor = { readonly label: string; readonly expiresAt: number } & (
  | { readonly kind: 'app'; readonly sealedSecret: string }
  | { readonly kind: 'passkey'; readonly challenge: string }
);

/** The second factors in a user's record. Times are ms since the epoch. */
export interface FactorRecord {
  readonly app?: StoredApp | undefined;
  readonly passkeys: readonly StoredPasskey[];
  /** Of the unused recovery codes. */
  readonly recoveryHashes: readonly string[];
  /** For passkeys to sign. */
  readonly challenges: readonly { readonly value: string; readonly expiresAt: number }[];
  readonly pending?: PendingFactor | undefined;
  /** Wrong codes since the last success, and the time of the latest. */
  readonly failures?: { readonly count: number; readonly at: number } | undefined;
}

/** The record of a user without a second factor. */
export const noFactors: FactorRecord = { passkeys: [], recoveryHashes: [], challenges: [] };

/** The confirmed factors, without secrets. */
export function factorsIn({ app, passkeys }: FactorRecord = noFactors): FactorView[] {
  const all = app === undefined ? passkeys : [app, ...passkeys];
  return all.map(({ id, kind, label, createdAt, usedAt }) => ({ id, kind, label, createdAt, usedAt }));
}

/** Whether a login needs more than the password. */
export function hasFactor(record: FactorRecord | undefined): boolean {
  return factorsIn(record).length > 0;
}
