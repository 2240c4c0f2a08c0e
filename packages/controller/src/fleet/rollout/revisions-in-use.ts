import { isRolloutEnded } from '@shoal/common';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import type { Rollouts } from './rollouts.js';

/** The active revision, and the newest unless it was rolled back. */
export function revisionsInUse({ head, newest }: Rollouts, manifests: Manifests): Promise<RevisionContent[]> {
  const isUndone = newest !== undefined && isRolloutEnded(newest.status) && newest.undone;
  const revisions = [...new Set([head.active, isUndone ? 0 : head.latest])].filter((one) => one > 0);
  return Promise.all(revisions.map((revision) => manifests.content(revision)));
}
