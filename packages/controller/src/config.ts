import type { BaseConfig, BaseFile } from './base/config/base-config.js';
import { type ConfigFormat, type ConfigSources, joinSections } from './base/config/config-reader.js';
import { type FeatureConfig, type FeatureFile, features } from './features.js';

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
