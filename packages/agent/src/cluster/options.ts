import type { Backoff, Logger } from '@shoal/common';
import type { Consumers } from '../consumers/consumers.js';
import type { Converger } from '../converge/converger.js';
import type { AgentConfig, ClusterConfig } from '../host/config.js';
import type { DamageReport } from '../host/damage-report.js';
import type { Membership } from '../membership/membership.js';
import type { Telemetry } from '../observe/telemetry.js';
import type { IdentityKeeper } from '../trust/enroll/identity-keeper.js';
import type { LeaseKeeper } from '../trust/lease/lease-keeper.js';
import type { SecretStore } from '../trust/secrets/secret-store.js';
import type { NodeFirewall } from '../upkeep/firewall/node-firewall.js';
import type { HostNames } from '../upkeep/names/host-names.js';
import type { NodeNetwork } from '../upkeep/network/node-network.js';
import type { RestartWatch } from '../upkeep/restarts/restart-watch.js';

/** What a node needs to take part in its cluster. */
export interface ClusterOptions {
  readonly config: AgentConfig;
  readonly cluster: ClusterConfig;
  readonly logger: Logger;
  readonly identity: IdentityKeeper;
  readonly lease: LeaseKeeper;
  readonly membership: Membership;
  readonly hostNames: HostNames;
  readonly network: Pick<NodeNetwork, 'report' | 'update'>;
  readonly firewall: Pick<NodeFirewall, 'receive' | 'collect' | 'state'> | undefined;
  readonly restarts: RestartWatch | undefined;
  readonly converger: Converger;
  readonly consumers: Pick<Consumers, 'keys'>;
  readonly telemetry: Telemetry;
  readonly secrets: Pick<SecretStore, 'redactor'>;
  /** Facts about this host. */
  readonly facts: Readonly<Record<string, string>>;
  readonly damage: DamageReport;
  /** Waits between attempts to reach the controller. */
  readonly backoff: () => Backoff;
}
