import type { Logger, TrustedLicenseKeys } from '@shoal/common';
import type { ControllerConfigSources } from './config.js';
import type { PackageDirectories } from './upkeep/packages/catalog.js';

/** How to start a controller; by default from `/etc/shoal/controller.yaml` alone. */
export interface ControllerOptions extends ControllerConfigSources {
  /** Default: JSON lines on standard output. */
  readonly logger?: Logger;
  /** Wall clock, ms since the epoch; for tests. */
  readonly now?: () => number;
  /**
   * How long a rotation keeps the old gossip key after all members use the new one, ms. Default: 10000; for
   * tests.
   */
  readonly gossipKeySettleMs?: number;
  /** The host's clock, which other controllers can outvote, unlike `now`; for tests. */
  readonly hostClock?: () => number;
  /** Lifetime of the controller's lease in etcd, seconds; for tests. */
  readonly electionLeaseS?: number;
  /** Where packages are. Default: as installed; for tests. */
  readonly packageDirectories?: Partial<PackageDirectories>;
  /** Ends a start that waits for etcd. */
  readonly signal?: AbortSignal;
  /** Keys of trusted vendors. Default: those of the build; for tests. */
  readonly trustedLicenseKeys?: TrustedLicenseKeys;
}
