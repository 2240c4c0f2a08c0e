import type { ClockEvent, LeaseState } from '@shoal/common';

/** The part of the lease that templates see. */
export interface Grant {
  readonly tier: string;
  /** Limits of services, such as `requestsPerSecond`; missing ones are unlimited. */
  readonly limits: Readonly<Record<string, number>>;
}

/** A verified lease with its term in trusted time, milliseconds since the epoch. */
export interface HeldLease extends Grant {
  /** Increases with each lease of the cluster. */
  readonly serial: number;
  readonly startsAt: number;
  readonly endsAt: number;
  /** Grace period after the term, milliseconds. */
  readonly graceMs: number;
  readonly licenseId: string | null;
  readonly licenseExpiresAt: number | null;
}

/**
 * The members that templates see. `live`: those in the gossip and, if too many nodes of a service left for
 * lack of a lease, these peers too; `kept`: all such peers as well, because this node will be in the same
 * situation; `frozen`: the members when this node left.
 */
export type Pools = 'live' | 'kept' | 'frozen';

/** What the lease requires from the agent. */
export interface LeaseDemands {
  /** Whether the node takes part in the gossip. */
  readonly gossip: boolean;
  readonly pools: Pools;
  /** Whether the controller's offers are applied. */
  readonly manifests: boolean;
  readonly grant: Grant;
}

/** State of the lease, and what it depends on. */
export interface LeaseMachine {
  readonly state: LeaseState;
  /**
   * `none`: there is no lease; `unrenewed`: renewal is overdue; `license`: the license expires soon; `ok`.
   */
  readonly why: 'none' | 'unrenewed' | 'license' | 'ok';
  readonly lease: HeldLease | null;
  /** Renewal is overdue by a wall clock that jumped ahead and isn't accepted yet. */
  readonly isClaimedLate: boolean;
  /** When the degraded node last received a lease. */
  readonly restoredAt: number;
  /** Until when pools keep peers that left for lack of a lease. */
  readonly keepUntil: number;
  readonly demands: LeaseDemands;
}

/** A log message. */
export interface LeaseMessage {
  readonly kind: 'log';
  readonly level: 'info' | 'warn' | 'error';
  readonly text: string;
  /** The clock event that it reports. Default: none. */
  readonly event?: ClockEvent['kind'];
}

/** An effect of the lease on the agent. */
export type LeaseEffect =
  | LeaseMessage
  /** `renew`: request a lease now, on a new link, because the present one brought none in time. */
  | { readonly kind: 'leaveGossip' | 'joinGossip' | 'refuseManifests' | 'takeManifests' | 'renew' }
  | { readonly kind: 'pools'; readonly pools: Pools }
  | { readonly kind: 'limits'; readonly grant: Grant };
