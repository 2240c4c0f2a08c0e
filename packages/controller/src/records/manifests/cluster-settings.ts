import type { Spec } from '@shoal/common';

/**
 * The sections of a spec that are about the cluster itself. `create` and `signingKeys` belong to the services that use them,
 * and `rollout` only says how to release.
 */
export const settingsKeys = ['hostsFile', 'network', 'offSite'] as const;

/** A rollout owns these settings as it owns a service, under a name that no service can have. */
export const settingsUnit = '(settings)';

/** The values of `settingsKeys`, also the undefined ones. */
export function settingsOf(spec: Spec | undefined): Partial<Spec> {
  return Object.fromEntries(settingsKeys.map((key) => [key, spec?.[key]]));
}

/** A service's name, or words for `settingsUnit`. */
export function unitName(unit: string): string {
  return unit === settingsUnit ? "the cluster's settings" : unit;
}
