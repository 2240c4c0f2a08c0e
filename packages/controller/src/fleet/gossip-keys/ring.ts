import type { Actor } from '../../base/callers/actor.js';
import type { KeyHolder } from '../nodes/key-holder.js';

/** A gossip key that members should have, by its fingerprint. */
export interface RingKey {
  readonly fingerprint: string;
  /** ms since the epoch. */
  readonly createdAt: number;
  /** Since when it is the primary one; null: it isn't. */
  readonly primarySince: number | null;
}

/** Who requested something, as named in audit records. */
export type Requester = Pick<Actor, 'name' | 'door'>;

/**
 * `installing`: members receive the new key; `using`: they start to encrypt with it; `removing`: they drop
 * the other keys.
 */
export type RotationStage = 'installing' | 'using' | 'removing' | 'done' | 'aborted';

/** The replacement of the primary key on all members. */
export interface Rotation {
  /** Increases by one with each rotation. */
  readonly id: number;
  readonly stage: RotationStage;
  readonly from: string;
  readonly to: string;
  /** Why it started automatically; empty: an operator requested it. */
  readonly reason: string;
  readonly by: Requester;
  readonly startedAt: number;
  readonly stageAt: number;
  readonly endedAt: number | null;
  /**
   * Since when all members use the new key, except ignored ones; null: not yet. Messages in transit still
   * need the old key.
   */
  readonly usedByAllSince: number | null;
  /** Nodes that aren't waited for while they are offline or don't report their keys. */
  readonly ignored: readonly string[];
}

/** A node that is being removed, or was, and knows the cluster's keys. */
export interface Removal {
  readonly node: string;
  /** Distinguishes it from a later node with the same name. */
  readonly enrolledAt: number;
  readonly by: Requester;
}

/**
 * The keys that members should have, and the progress of a rotation. Stored in this form; contains no
 * secrets.
 */
export interface KeyRing {
  /** The primary key first. */
  readonly keys: readonly RingKey[];
  /** The running rotation, or the last one. */
  readonly rotation: Rotation | null;
  /** Removed nodes that still require a rotation. */
  readonly removals: readonly Removal[];
}

/** All members including the controller, by name, at one time (ms since the epoch). */
export interface KeyObservation {
  readonly at: number;
  readonly members: ReadonlyMap<string, KeyHolder>;
}

/** The rotation in progress; null: none. */
export function runningRotation({ rotation }: KeyRing): Rotation | null {
  return rotation === null || rotation.endedAt !== null ? null : rotation;
}
