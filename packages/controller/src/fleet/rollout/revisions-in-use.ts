import { isRolloutEnded } from '@shoal/common';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import type { Rollouts } from './rollouts.js';

/** The revisions that have succeeded for some service, and those of rollouts that weren't rolled back. */
export function revisionsInUse(
  { head, current }: Rollouts,
  manifests: Manifests,
): Promise<RevisionContent[]> {
  const changing = current.filter(
    ({ status, undone }) => status !== 'succeeded' && !(isRolloutEnded(status) && undone),
  );
  // The newest success may contain a change that still runs, so that alone doesn't show what was before.
  const revisions = new Set([head.active, ...changing.flatMap(({ from, revision }) => [from, revision])]);
  return Promise.all(
    [...revisions]
      .filter((one) => one > 0)
      .sort((a, b) => a - b)
      .map((revision) => manifests.content(revision)),
  );
}
