import { ignoredRolloutSettings, type Spec } from '@shoal/common';

/** Warnings for a change of these services, about their own `rollout` settings. */
export function settingsWarnings(spec: Spec, services: readonly string[]): string[] {
  return ignoredRolloutSettings(spec, services).map(
    (name) =>
      `services.${name}.rollout doesn't apply, because this change includes services with other settings`,
  );
}
