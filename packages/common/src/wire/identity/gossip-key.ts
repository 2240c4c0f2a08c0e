import { createHash, randomBytes } from 'node:crypto';
import type { GossipKeyState } from './gossip-key-state.js';

/** Bytes of a gossip key: AES-256. */
const keyBytes = 32;
const fingerprintDigits = 16;

/** Creates a gossip key: 32 random bytes. */
export function createGossipKey(): Buffer {
  return randomBytes(keyBytes);
}

/**
 * Identifies a gossip key where the key itself must not appear: the first 16 hex digits of a SHA-256 hash.
 * The prefix makes it different from the plain hash of the key, which might be used as a secret elsewhere.
 */
export function gossipKeyFingerprint(key: Uint8Array): string {
  return createHash('sha256')
    .update('shoal gossip key\0')
    .update(key)
    .digest('hex')
    .slice(0, fingerprintDigits);
}

/**
 * The part of a `@shoal/gossip` keyring that is needed here. The first key in the list is the primary one.
 */
export interface GossipKeyring {
  list(): readonly Uint8Array[];
  install(key: Uint8Array): void;
  use(key: Uint8Array): void;
  remove(key: Uint8Array): void;
}

/** The fingerprints of a keyring's keys; null if gossip isn't encrypted. */
export function gossipKeyState(keyring: Pick<GossipKeyring, 'list'>): GossipKeyState | null {
  const held = keyring.list().map(gossipKeyFingerprint);
  const [primary] = held;
  return primary === undefined ? null : { primary, held };
}

/**
 * Replaces the keys of a keyring; the first one becomes the primary. This happens synchronously, so no packet
 * is processed with a partial keyring. Without keys, nothing changes.
 *
 * @throws the keyring's error if a key has the wrong length
 */
export function exchangeGossipKeys(keyring: GossipKeyring, keys: readonly Uint8Array[]): void {
  const [primary] = keys;
  if (primary === undefined) return;
  for (const key of keys) keyring.install(key);
  keyring.use(primary);
  const wanted = new Set(keys.map(gossipKeyFingerprint));
  for (const key of keyring.list()) {
    if (!wanted.has(gossipKeyFingerprint(key))) keyring.remove(key);
  }
}
