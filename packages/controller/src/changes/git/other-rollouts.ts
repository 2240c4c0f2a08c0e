import { sharedServices } from '../../fleet/rollout/overlap.js';
import { onlyRetries } from '../../fleet/rollout/retrying.js';
import type { ServiceVersions } from '../../fleet/rollout/service-versions.js';
import { hasFailed, type RolloutState } from '../../fleet/rollout/state.js';
import type { Progress } from './progress.js';

/** The revision that a commit of these services waits for. Before the first success, it would replace any rollout. */
export function revisionInTheWay(
  { lastSuccess, running }: ServiceVersions,
  services: readonly string[],
): number | undefined {
  return running
    .filter((one) => !onlyRetries(one))
    .find((one) => lastSuccess === 0 || sharedServices({ services }, one).length > 0)?.revision;
}

/** See `Attempt.keeps`. */
export function keptRevisions(
  { attempts }: Progress,
  { rollouts }: ServiceVersions,
  services: readonly string[],
): number[] {
  const kept = attempts.filter(({ revision, outcome }) => {
    const state = rollouts.find((one) => one.revision === revision);
    if (state && sharedServices({ services }, state).length > 0) return false;
    const isWatched = state?.watch?.status === 'watching' || state?.watch?.status === 'alerted';
    return outcome.status === 'running' || isWatched || (state !== undefined && isRefused(state));
  });
  return kept.map(({ revision }) => revision);
}

function isRefused(state: RolloutState): boolean {
  return hasFailed(state) && (state.migrated ?? []).length > 0;
}
