import { contentHash, type KeySettings, type PublicTokenKey, type TokenKeyState } from '@shoal/common';

/** A key that was just created. */
export interface NewKey extends PublicTokenKey {
  /** The private key as PEM, encrypted for its set and kid, as base64. */
  readonly sealedKey: string;
  readonly createdAt: number;
  readonly createdBy: string;
}

/** A key of a set. Times are in ms since the epoch. */
export interface KeyRecord extends NewKey {
  readonly state: TokenKeyState;
  readonly activatedAt: number | null;
  readonly retiredAt: number | null;
  /** Since when all nodes publish a next key, or no longer sign with a previous one. */
  readonly confirmedAt: number | null;
  /** The longest settings during its life, in ms: lowering them doesn't shorten what was already handed out. */
  readonly cacheMs: number;
  readonly tokenMs: number;
}

/** What is remembered of a key that was removed. `revoked`: without waiting for its tokens. */
export interface PastKey
  extends Pick<KeyRecord, 'kid' | 'algorithm' | 'createdAt' | 'createdBy' | 'activatedAt' | 'retiredAt'> {
  readonly state: 'removed' | 'revoked';
  readonly removedAt: number;
  /** Its public part, as PEM. Absent if it was revoked, or wasn't kept. */
  readonly certificate?: string;
}

/** A set of signing keys, key `signing-keys/<name>`. */
export interface KeySet {
  readonly name: string;
  /** Rises whenever nodes get something new. */
  readonly serial: number;
  /** When `serial` last rose. */
  readonly updatedAt: number;
  readonly settings: KeySettings;
  /** The oldest first: any number of previous keys, one current, and at most one next. */
  readonly keys: readonly KeyRecord[];
  /** The newest first. */
  readonly history: readonly PastKey[];
}

/** Identifies what nodes get. A serial alone could be used twice after a restore. */
export function versionOf({ serial, keys, settings }: KeySet): string {
  const states = keys.map(({ kid, state }) => [kid, state]);
  return contentHash(JSON.stringify([serial, states, settings.cacheMs, settings.tokenMs])).slice(0, 16);
}

/** The oldest key in this state. */
export function keyIn({ keys }: KeySet, wanted: TokenKeyState): KeyRecord | undefined {
  return keys.find(({ state }) => state === wanted);
}
