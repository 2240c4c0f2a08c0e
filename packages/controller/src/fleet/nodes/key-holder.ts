import type { GossipKeyState } from '@shoal/common';
import type { Presence } from './observed-node.js';

/** The reported state of a gossip member. */
export interface KeyHolder {
  readonly presence: Presence;
  readonly enrolledAt: number;
  /** null: not reported. */
  readonly keys: GossipKeyState | null;
}
