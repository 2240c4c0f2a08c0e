import type { Integer, Timestamp } from '../../base/numbers.js';

/** One gossip key. The controller is one of the members that hold it. */
export interface GossipKeyView {
  readonly fingerprint: string;
  /**
   * `primary`: members should encrypt with it; `installed`: members should hold it; `removed`: members
   * shouldn't hold it, but some still report it.
   */
  readonly state: 'primary' | 'installed' | 'removed';
  /** When it was created; null if unknown. */
  readonly createdAt: Timestamp | null;
  /** When it became the primary key; null if it isn't. */
  readonly primarySince: Timestamp | null;
  /** Number of members that report that they hold it. */
  readonly heldBy: Integer;
  /** Number of members that report that they encrypt with it. */
  readonly usedBy: Integer;
}

/**
 * Why a rotation waits for a member. `away`: it is offline; `silent`: its agent doesn't report its keys;
 * `lacks-new`, `uses-old`, `holds-old`: as reported.
 */
export type GossipKeyWait = 'away' | 'silent' | 'lacks-new' | 'uses-old' | 'holds-old';

/** Replaces the gossip key on every member, in three stages. `done` and `aborted` are final. */
export interface GossipKeyRotationView {
  readonly id: Integer;
  readonly stage: 'installing' | 'using' | 'removing' | 'done' | 'aborted';
  /** Fingerprint of the previous primary key. */
  readonly from: string;
  /** Fingerprint of the new key. */
  readonly to: string;
  /** Why it was started; empty if a user requested it. */
  readonly reason: string;
  readonly startedBy: string;
  readonly startedAt: Timestamp;
  readonly stageAt: Timestamp;
  readonly endedAt: Timestamp | null;
  /** Number of `members` that completed the stage. */
  readonly ready: Integer;
  /** Number of members, without ignored ones whose keys are unknown. */
  readonly members: Integer;
  /** The first 20 members that the stage waits for. */
  readonly waitingFor: readonly { readonly member: string; readonly why: GossipKeyWait }[];
  /** Nodes that the rotation doesn't wait for while they are offline or don't report their keys. */
  readonly ignored: readonly string[];
}

/** The gossip keys and their rotation. */
export interface GossipKeysView {
  /** False if gossip isn't encrypted. There are no keys then. */
  readonly encrypted: boolean;
  /** Number of nodes, plus one for the controller. */
  readonly members: Integer;
  readonly keys: readonly GossipKeyView[];
  /** The current rotation, or the last one; null if there was none. */
  readonly rotation: GossipKeyRotationView | null;
}

/** The gossip keys after a change of one of them. */
export interface ChangedGossipKeysView extends GossipKeysView {
  /** The whole fingerprint of that key. */
  readonly fingerprint: string;
}
