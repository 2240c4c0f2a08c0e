import type { BanStore } from '@shoal/common';
import type { ClusterNode } from './cluster/cluster-node.js';
import type { Standalone } from './cluster/standalone/standalone.js';
import type { Consumers } from './consumers/consumers.js';
import type { Converger } from './converge/converger.js';
import type { ReleaseRouter } from './converge/release/release-router.js';
import type { DamageReport } from './host/damage-report.js';
import type { Membership } from './membership/membership.js';
import type { Telemetry } from './observe/telemetry.js';
import type { MemoryGuard } from './supervise/memory/memory-guard.js';
import type { IdentityKeeper } from './trust/enroll/identity-keeper.js';
import type { LeaseKeeper } from './trust/lease/lease-keeper.js';
import type { NodeFirewall } from './upkeep/firewall/node-firewall.js';
import type { HostNames } from './upkeep/names/host-names.js';
import type { NodeNetwork } from './upkeep/network/node-network.js';
import type { RestartWatch } from './upkeep/restarts/restart-watch.js';

/**
 * The parts of an agent. Data travels through them like this:
 *
 * - configuration: source → converger → services
 * - members and limits: membership and lease → converger, which renders templates again
 * - state of the services: converger → membership → other nodes, and converger → source → controller
 * - bans: local API ↔ bans ↔ membership
 * - logs and metrics: services → telemetry → source → controller
 */
export interface AgentModules {
  readonly node: { readonly name: string; readonly site: string };
  /** Who this node is in its cluster. */
  readonly identity: IdentityKeeper;
  /** What the node may do, and for how long without the controller. */
  readonly lease: LeaseKeeper;
  /** The other nodes. */
  readonly membership: Membership;
  /** The clients that the cluster blocks. */
  readonly bans: BanStore;
  /** The nodes' names in /etc/hosts. */
  readonly hostNames: HostNames;
  /** The tunnel to other nodes, and the ways to its neighbors. */
  readonly network: NodeNetwork;
  /** Who may connect to the services. Undefined if this agent may not change the host's firewall. */
  readonly firewall: NodeFirewall | undefined;
  /** The restarts that the host's updates require. Undefined if this agent isn't the host's system service. */
  readonly restarts: RestartWatch | undefined;
  /** Stops the application that uses up the host's memory. Undefined if this agent isn't the host's system service. */
  readonly memory: MemoryGuard | undefined;
  readonly telemetry: Telemetry;
  readonly damage: DamageReport;
  /** Applies the configuration to the host. */
  readonly converger: Converger;
  /** Answers this node's load balancers during a release. */
  readonly releases: ReleaseRouter;
  /** Gives this node's load balancers the keys, tokens and limits of consumers. */
  readonly consumers: Consumers;
  /** Where the configuration comes from: the cluster, or a local spec. */
  readonly source: ClusterNode | Standalone;
}
