import { isRolloutEnded } from '@shoal/common';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import type { Rollouts } from './rollouts.js';

/**
 * The revisions that have succeeded for some service, and those of rollouts that weren't rolled back.
 * With `service`: only the one in which it last succeeded, and those that have begun to change it since.
 */
export function revisionsInUse(
  { versions, current }: Rollouts,
  manifests: Manifests,
  service?: string,
): Promise<RevisionContent[]> {
  const changing = current.filter(
    ({ status, undone }) => status !== 'succeeded' && !(isRolloutEnded(status) && undone),
  );
  const revisions = new Set(
    service === undefined
      ? [...versions.goodRevisions, ...changing.flatMap(({ from, revision }) => [from, revision])]
      : [
          versions.goodOf(service),
          ...changing.flatMap((one) => (!one.queued && one.services.includes(service) ? one.revision : [])),
        ],
  );
  return Promise.all(
    [...revisions]
      .filter((one) => one > 0)
      .sort((a, b) => a - b)
      .map((revision) => manifests.content(revision)),
  );
}
