import type { Timestamp } from '../../base/numbers.js';

/** An API key without its value, which only `ConsumerChange` contains. */
export interface ConsumerKeyView {
  readonly createdAt: Timestamp;
  readonly createdBy: string;
  /** The end of its overlap after a rotation. Absent: it works until it is rotated or revoked. */
  readonly expiresAt?: Timestamp;
}

/** A named client of an API. */
export interface ConsumerView {
  readonly name: string;
  /** Those that work, the oldest first. Empty: it has tokens, or was revoked. */
  readonly keys: readonly ConsumerKeyView[];
  /** Null: no load balancer has seen it in the last 30 days. */
  readonly lastUsedAt: Timestamp | null;
}

/** The result of a change of keys. */
export interface ConsumerChange {
  /** The new keys. They can't be shown again. */
  readonly keys: readonly { readonly name: string; readonly key: string }[];
  /** Nodes whose load balancers haven't confirmed the change. They get it as soon as they can be reached. */
  readonly unconfirmed: readonly string[];
}
