import { isRolloutEnded } from '@shoal/common';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import { activeRevision } from '../../records/manifests/revisions.js';
import type { Rollouts } from './rollouts.js';

/**
 * The revisions that have succeeded for some service, and those of rollouts that weren't rolled back.
 * With `service`: only the one in which it last succeeded, and those that have begun to change it since.
 */
export function revisionsInUse(
  { head, current }: Rollouts,
  manifests: Manifests,
  service?: string,
): Promise<RevisionContent[]> {
  const changing = current.filter(
    ({ status, undone }) => status !== 'succeeded' && !(isRolloutEnded(status) && undone),
  );
  // The newest success may contain a change that still runs, so that alone doesn't show what was before.
  const revisions = new Set(
    service === undefined
      ? [head.active, ...changing.flatMap(({ from, revision }) => [from, revision])]
      : [
          activeRevision(head, service),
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
