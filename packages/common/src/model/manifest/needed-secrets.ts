import type { ManifestSecret, ManifestService } from './manifest.js';

/** The secrets that a node needs for a service. */
export function neededSecrets({ secrets = [], logPolicy }: ManifestService): readonly ManifestSecret[] {
  return [...secrets, ...(logPolicy?.secrets ?? [])];
}
