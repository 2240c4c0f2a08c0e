import type { Tier } from '../tiers.js';

/** The signed, time-limited part of the cluster's license for one agent. Times are in ms since the epoch. */
export interface Lease {
  readonly format: 2;
  readonly clusterId: string;
  readonly node: string;
  /**
   * Increases with each lease of the cluster, also across restarts of the controller. An agent rejects leases
   * that aren't newer than its last one.
   */
  readonly serial: number;
  readonly tier: Tier;
  /**
   * Limits for templates, per node and service, by name: `requestsPerSecond`. Missing names have no limit.
   */
  readonly limits: Readonly<Record<string, number>>;
  /** Licensed features; `*` means all. */
  readonly features: readonly string[];
  /** The license that the lease is based on; null for the free tier. */
  readonly licenseId: string | null;
  /** The end of that license, or of the last one that continues it without a gap. */
  readonly licenseExpiresAt: number | null;
  /**
   * By the controller's clock. If an agent's time differs, it counts the term (`expiresAt - issuedAt`) from
   * when it received the lease.
   */
  readonly issuedAt: number;
  readonly expiresAt: number;
  /**
   * How long the lease stays in force after `expiresAt`, with warnings, before the node is degraded, in ms.
   */
  readonly graceMs: number;
}

/** Maximum term that an agent accepts, in ms: 90 days. */
export const longestLeaseMs: number = 90 * 86_400_000;

/**
 * The state of a node's lease.
 *
 * - `active`
 * - `warning`: less than half of its term is left, or its license expires soon.
 * - `expired`: past its end, within the grace period.
 * - `degraded`: free tier, not in the gossip cluster.
 * - `restored`: connected again; the node is leaving the degraded state.
 */
export type LeaseState = 'active' | 'warning' | 'expired' | 'degraded' | 'restored';

/** All states. Their index is the value of the metric `shoal_agent_lease_state`. */
export const leaseStates: readonly LeaseState[] = ['active', 'restored', 'warning', 'expired', 'degraded'];
