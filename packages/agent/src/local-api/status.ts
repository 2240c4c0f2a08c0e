import type { LogShipping, NodeReport } from '@shoal/common';
import type { LinkState } from '../cluster/link/link.js';
import type { LeaseSummary } from '../trust/lease/lease-keeper.js';
import type { Pools } from '../trust/lease/lease-states.js';

/** Response of `GET /status`. Times are milliseconds since the epoch. */
export interface AgentStatus {
  readonly node: string;
  readonly site: string;
  readonly version: string;
  readonly startedAt: number;
  /** `standalone`, `enrolling` (no identity yet), `clustered`, `removed` (by the controller). */
  readonly mode: 'standalone' | 'enrolling' | 'clustered' | 'removed';
  readonly cluster: {
    readonly id: string;
    readonly name: string;
    readonly controller: string;
    readonly link: LinkState;
    /** Why the last attempt failed; empty if it didn't. */
    readonly lastError: string;
    readonly certificateExpiresAt: number;
    readonly caExpiresAt?: number;
  } | null;
  readonly tier: string;
  readonly lease: LeaseSummary;
  /**
   * Requests that services on this node rejected because of the lease's limit, according to their access
   * logs, since the agent started. Always 0 in standalone mode, which reads no logs.
   */
  readonly requestsRefused: number;
  /** Number of gossip members by state, including this node; null if the node isn't in the gossip. */
  readonly members: Readonly<Record<'alive' | 'suspect' | 'dead' | 'left', number>> | null;
  /** Gossip members that answer over TCP, but not over UDP. */
  readonly tcpOnly?: readonly string[];
  /**
   * The members that load balancers on this host see (only those in the gossip, or also earlier ones), and
   * how many.
   */
  readonly pools: { readonly state: Pools; readonly nodes: number };
  readonly report: NodeReport;
  /** What prevents this node from using its local spec or joining its cluster; empty if nothing. */
  readonly problems: readonly string[];
  readonly spool: {
    readonly bytes: number;
    readonly waiting: number;
    readonly hasRoom: boolean;
    readonly maxBytes?: number;
  } | null;
  readonly logs?: LogShipping;
  /** The agent's own files that were set aside in the last day, for people. */
  readonly damagedFiles?: readonly string[];
  /** Restarts after the host's updates. Absent if Shoal leaves them to the host. */
  readonly restarts?: {
    readonly pending: readonly { readonly service: string; readonly reason: string }[];
    /** The host's own policy-rc.d decides whether packages restart services. */
    readonly hasForeignPolicy: boolean;
  };
}
