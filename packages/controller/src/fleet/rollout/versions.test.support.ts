import type { RevisionContent } from '../../records/manifests/manifests.js';
import type { Head } from '../../records/manifests/revisions.js';
import { ServiceVersions } from './service-versions.js';
import type { RolloutState } from './state.js';

/** The versions of a cluster whose revisions all have the same content. */
export function versionsOf(
  head: Head,
  rollouts: readonly RolloutState[] = [],
  content?: RevisionContent,
): ServiceVersions {
  const manifests = {
    prepared: (revision: number) => (revision > 0 ? content : undefined),
    content: async () => content as RevisionContent,
  };
  return new ServiceVersions(head, rollouts, { manifests, targets: { get: () => undefined, all: [] } });
}
