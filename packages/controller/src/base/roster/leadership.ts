import { ShoalError } from '@shoal/common';
import type { Store } from '../store/store.js';

/** Says whether a controller may act on the cluster. */
export interface LeadershipGuard {
  /** False from shortly before another controller could lead. It becomes true again if none did. */
  isHeld(): boolean;
  /** The listener gets the reason for a lapse, and nothing at its end. Returns a function that removes it. */
  onChange(listener: (lapse: ShoalError | undefined) => void): () => void;
}

/** The right to change the cluster. */
export interface Leadership extends LeadershipGuard {
  /** Refuses writes once another controller leads. */
  readonly store: Store;
}

/** The leadership of the only controller of a store, which never ends. */
export function soleLeadership(store: Store): Leadership {
  return { store, isHeld: () => true, onChange: () => () => undefined };
}

/** Why a leader whose permit has lapsed does nothing. */
export function unconfirmedError(): ShoalError {
  return new ShoalError('leadership-unconfirmed', "etcd hasn't confirmed that this controller still leads", {
    hint: 'Try again in a few seconds. If it persists, check etcd: shoal controller ls',
  });
}
