import type { ShoalError } from '@shoal/common';

/** The file in the data directory that says which controller of which cluster on etcd it belongs to. */
export const placeFile = 'controller.json';

/** One of the controllers that share a store. */
export interface Member {
  readonly name: string;
  /** Random, one for each data directory. */
  readonly id: string;
  readonly host: string;
  readonly version: string;
  /** host:port */
  readonly grpc: readonly string[];
  /** host:port; only open while it leads. */
  readonly gossip: readonly string[];
  /** Its own console. */
  readonly url: string;
  /** ms since the epoch. */
  readonly startedAt: number;
  /** Whether it has a lease in etcd. */
  readonly alive: boolean;
  /** How far its host's clock is ahead of the cluster's time, ms. */
  readonly clockOffsetMs: number;
  /** Digests of the settings that must be equal on all controllers. */
  readonly settings: Readonly<Record<string, string>>;
  /** Why its last attempt to lead failed. */
  readonly problem?: string | undefined;
}

/** The controller that makes all changes. */
export interface Leader extends Member {
  /** Higher for each new leader in the same etcd. */
  readonly term: number;
}

/** The controllers that share a store. While etcd is unavailable, it has the last known values. */
export interface Roster {
  /** Identifies the store. A copy of its data in another store has another id. */
  readonly storeId: string;
  readonly self: Member;
  /** By name, including this one. A dead controller stays until it is removed. */
  members(): readonly Member[];
  /** Undefined during an election. A new leader needs a moment before it answers requests. */
  leader(): Leader | undefined;
  isLeading(): boolean;
  /** Why this controller can't use etcd now. */
  storeProblem(): ShoalError | undefined;
  /** Returns a function that removes the listener. */
  onChange(listener: () => void): () => void;
  /** Removes a controller. It stops, and refuses to start with the same data directory. */
  remove(name: string): Promise<void>;
  /** Makes this leader hand over to `to`, or to any other controller. Returns the name of the successor. */
  stepDown(to?: string): string;
}
