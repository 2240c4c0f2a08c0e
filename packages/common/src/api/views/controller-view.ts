import type { Notice } from '../../base/errors/notice.js';
import type { Integer, Timestamp } from '../../base/numbers.js';

/**
 * `active`: it manages the cluster. `waiting`: its data comes from elsewhere, and it hasn't taken over yet.
 * `standby`: another controller manages the cluster, so this one changes nothing.
 */
export type ControllerRole = 'active' | 'standby' | 'waiting';

/** Where a controller runs. */
export interface ControllerPlace {
  readonly host: string;
  /** Where agents connect, host:port. */
  readonly addresses: readonly string[];
}

/** The controller that answers, and what it knows about others of its cluster. */
export interface ControllerView extends ControllerPlace {
  /** With several controllers on etcd: the name of the one that leads. */
  readonly leader?: string;
  readonly role: ControllerRole;
  /** Rises with each takeover and each election; 0: none is known yet. */
  readonly term: number;
  /** The controller of that term; null if none is known yet. */
  readonly active: ControllerPlace | null;
  /** Other controllers that are running on standby. */
  readonly standby: readonly ControllerPlace[];
}

/** One of the cluster's controllers. */
export interface ListedController extends ControllerPlace {
  readonly name: string;
  /** `offline`: it is stopped, or can't reach etcd. `unknown`: the controller that answers can't use etcd. */
  readonly role: 'leader' | 'follower' | 'offline' | 'unknown' | 'standby' | 'waiting';
  readonly version: string;
  /** Its last start. */
  readonly startedAt: Timestamp;
}

/** One endpoint of etcd. */
export interface EtcdMemberView {
  readonly endpoint: string;
  readonly role: 'leader' | 'follower' | 'offline';
  /** Null while it is offline, like `sizeBytes`. */
  readonly version: string | null;
  readonly sizeBytes: Integer | null;
}

/** All controllers, and their store. */
export interface ControllersView {
  readonly store: 'embedded' | 'etcd';
  /** The controller that answers: the leader, if it can be reached. */
  readonly answeredBy: string;
  /** Sorted by name. */
  readonly controllers: readonly ListedController[];
  /** Checked every 15 seconds. Empty with the embedded store, and before the first check. */
  readonly etcd: readonly EtcdMemberView[];
  readonly notices: readonly Notice[];
}
