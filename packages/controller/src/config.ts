import type { Logger, TrustedLicenseKeys } from '@shoal/common';
import type { BaseConfig, BaseFile } from './base/config/base-config.js';
import { type ConfigFormat, type ConfigSources, joinSections } from './base/config/config-reader.js';
import { type FeatureConfig, type FeatureFile, features } from './features.js';
import type { PackageDirectories } from './upkeep/packages/catalog.js';

/** The complete configuration: `controller.yaml`, environment and flags over defaults. */
export type ControllerConfig = BaseConfig & FeatureConfig;

type File = BaseFile & FeatureFile;

/** The keys of `controller.yaml`, for callers that start a controller in their own process. */
export type ControllerSettings = { readonly [K in keyof File]?: Partial<File[K]> };

export type ControllerConfigSources = ConfigSources<ControllerSettings>;

/** `controller.yaml` with the sections of all features. */
export const configFormat: ConfigFormat<ControllerConfig> = joinSections(features.settings);

/** See `ConfigReader`. */
export const readControllerConfig: (sources: ControllerConfigSources) => Promise<ControllerConfig> =
  configFormat.read;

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

/** What a controller has before it opens anything. */
export interface StartContext {
  readonly config: ControllerConfig;
  readonly options: ControllerOptions;
  readonly logger: Logger;
  readonly now: () => number;
}
