import type { Integer, Timestamp } from '../../base/numbers.js';
import type { SigningAlgorithm } from '../../model/spec/spec.js';

/** A key of a set, without its private part. */
export interface TokenKeyView {
  readonly kid: string;
  readonly algorithm: SigningAlgorithm;
  /** `next`: only published. `current`: signs. `previous`: kept for its tokens. `revoked`: removed without waiting. */
  readonly state: 'next' | 'current' | 'previous' | 'removed' | 'revoked';
  readonly createdAt: Timestamp;
  readonly createdBy: string;
  /** When it became the current key; null if it never did. */
  readonly activatedAt: Timestamp | null;
  /** When another key replaced it; null if none did. */
  readonly retiredAt: Timestamp | null;
  readonly removedAt: Timestamp | null;
  /** When a next key will sign, or a previous one will be removed; null until all nodes have confirmed. */
  readonly dueAt: Timestamp | null;
}

/** What a service on a node confirms of a set. */
export interface KeyHolderView {
  readonly node: string;
  readonly service: string;
  /** `differs`: it has the newest version in force, but serves other keys. `failed`: it refused that version. */
  readonly state: 'confirmed' | 'pending' | 'differs' | 'failed' | 'offline';
  /** The kid of the current key in the version that it has in force; empty: none. */
  readonly current: string;
  /** The kids that it serves; null: unknown. */
  readonly serves: readonly string[] | null;
  /** Whether `serves` was fetched from the service. Otherwise it is that of the version in force. */
  readonly isFetched: boolean;
  /** For people; empty: none. */
  readonly problem: string;
}

/** A set of keys that sign tokens. */
export interface KeySetView {
  readonly name: string;
  /** For new keys. */
  readonly algorithm: SigningAlgorithm;
  /** Null: only on request. */
  readonly rotateEveryMs: Integer | null;
  readonly cacheTimeMs: Integer;
  readonly tokenLifetimeMs: Integer;
  /** When the nodes last got a new version. */
  readonly updatedAt: Timestamp;
  /** When the schedule starts the next rotation; null without a schedule, or during a rotation. */
  readonly rotatesAt: Timestamp | null;
  /** The oldest first. */
  readonly keys: readonly TokenKeyView[];
  /** The last 100 keys that were removed, the newest first. */
  readonly history: readonly TokenKeyView[];
  readonly holders: readonly KeyHolderView[];
  /** The nodes without whose confirmation the rotation can't continue. */
  readonly waitsFor: readonly string[];
  /** The public keys as a JWK Set, in JSON. */
  readonly jwks: string;
  /** The same for the keys in `history`, except revoked ones: to check old signatures. */
  readonly oldJwks: string;
  /** Present after a rotation by command, and while they hold back a scheduled one. */
  readonly fixedCertificates?: FixedCertificatesView;
}

/** The SAML applications that have a copy of a set's certificate. */
export interface FixedCertificatesView {
  readonly applications: readonly string[];
  /** Where the certificates are published. */
  readonly metadataUrls: readonly string[];
  /** Why there may be more; empty: there are none. */
  readonly unknown: string;
}
