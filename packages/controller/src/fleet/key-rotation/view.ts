import { jwksOf, type KeyHolderView, type KeySetView, memoizeByIdentity } from '@shoal/common';
import type { KeySet } from '../../records/signing-keys/key-set.js';
import { dueAt, holdsUp, rotatesAt } from '../../records/signing-keys/machine.js';

/** Alerts ask every few seconds, and parsing certificates is slow. */
const cachedJwks = memoizeByIdentity((keys: KeySet['keys'] | KeySet['history']) =>
  jwksOf(
    keys.flatMap(({ kid, algorithm, certificate }) => (certificate ? [{ kid, algorithm, certificate }] : [])),
  ),
);

/** A set as people and programs see it. */
export function keySetView(set: KeySet, holders: readonly KeyHolderView[], now: number): KeySetView {
  const { algorithm, rotateEveryMs, cacheMs, tokenMs } = set.settings;
  return {
    name: set.name,
    algorithm,
    rotateEveryMs,
    cacheTimeMs: cacheMs,
    tokenLifetimeMs: tokenMs,
    updatedAt: set.updatedAt,
    rotatesAt: rotatesAt(set),
    keys: set.keys.map((key) => ({
      kid: key.kid,
      algorithm: key.algorithm,
      state: key.state,
      createdAt: key.createdAt,
      createdBy: key.createdBy,
      activatedAt: key.activatedAt,
      retiredAt: key.retiredAt,
      removedAt: null,
      dueAt: dueAt(set, key),
    })),
    history: set.history.map(({ certificate: _, ...key }) => ({ ...key, dueAt: null })),
    holders,
    waitsFor: [...new Set(holders.filter((holder) => holdsUp(set, holder, now)).map(({ node }) => node))],
    jwks: cachedJwks(set.keys),
    oldJwks: cachedJwks(set.history),
  };
}
