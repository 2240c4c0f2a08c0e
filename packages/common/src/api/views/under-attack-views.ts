import type { Timestamp } from '../../base/numbers.js';

/** A period in which the providers should protect the cluster. */
export interface AttackView {
  readonly since: Timestamp;
  /** Who started it; null: the threshold. */
  readonly by: string | null;
  /** Started by hand, it ends then. Started by the threshold, it lasts at least until then. */
  readonly until: Timestamp;
}

/** A zone at Cloudflare, or a webhook. */
export interface ProtectionProviderView {
  readonly name: string;
  readonly kind: 'cloudflare' | 'webhook';
  /** `left-alone`: someone else has set or changed the level, so Shoal doesn't touch it. */
  readonly state: 'off' | 'switching-on' | 'on' | 'switching-off' | 'left-alone';
  /** The security level that will be restored; null if there is none. */
  readonly previousLevel: string | null;
  /** The last successful request to it; null: none since the controller started. */
  readonly answeredAt: Timestamp | null;
  /** Why the last attempt failed, and what to do; null: it didn't fail. */
  readonly problem: string | null;
}

/** When a flood starts under-attack mode. */
export interface FloodThresholdView {
  readonly services: readonly string[];
  readonly requestsPerSecond: number;
  /** Requests per second now; null: too few nodes report them. */
  readonly measured: number | null;
  /** After a stop by hand, the threshold is ignored until then; null: it applies. */
  readonly pausedUntil: Timestamp | null;
}

/** The state of under-attack mode. */
export interface UnderAttackView {
  /** Null: the mode is off. */
  readonly attack: AttackView | null;
  /** Null: the mode is only started by hand. */
  readonly threshold: FloodThresholdView | null;
  readonly providers: readonly ProtectionProviderView[];
}
