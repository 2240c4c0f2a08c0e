import { isRolloutEnded } from '@shoal/common';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { RolloutState } from '../../fleet/rollout/state.js';

/** The service's last rollout, if it didn't succeed and nodes still have its release. */
export function leftRelease(rollouts: Pick<Rollouts, 'versions'>, service: string): RolloutState | undefined {
  const last = rollouts.versions.rolloutOf(service);
  if (last === undefined || !isRolloutEnded(last.status) || last.status === 'succeeded' || last.undone)
    return undefined;
  const isLeft = last.nodes.some(
    ({ status, startedAt, failure }) =>
      (status === 'succeeded' && startedAt !== null) || failure?.undone === false,
  );
  return isLeft ? last : undefined;
}
