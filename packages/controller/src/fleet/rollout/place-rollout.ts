import { ShoalError } from '@shoal/common';
import type { Head } from '../../records/manifests/revisions.js';
import { supersede } from './machine.js';
import { isRelated, isWanted, longestQueue, sharedUnits, staysCurrent, turnOf } from './overlap.js';
import type { ServiceVersions } from './service-versions.js';
import type { RolloutState } from './state.js';

/** A rollout with its place among the others. */
export interface Placed {
  readonly state: RolloutState;
  /** It takes over from these. */
  readonly replaces: readonly RolloutState[];
}

/**
 * Decides whether a new rollout starts or waits, and which ones it replaces. `limit`: see `apply.parallelRollouts`.
 * @throws ShoalError `resource_exhausted` if the queue is full
 */
export function placeRollout(
  state: RolloutState,
  { rollouts, running }: ServiceVersions,
  limit: number,
): Placed {
  const { replaces, behind, waits } = turnOf(state, rollouts, limit);
  if (behind.length === 0) return { state, replaces };
  if (running.filter((one) => one.queued && !replaces.includes(one)).length >= longestQueue)
    throw new ShoalError('rollout-queue-full', `${longestQueue} changes are already waiting for their turn`, {
      hint: 'Wait, or promote or abort what they are waiting for: shoal status',
    });
  const buildsOn = running
    .filter((one) => isWanted(one) && (sharedUnits(state, one).length > 0 || isRelated(state, one)))
    .flatMap(({ revision, buildsOn = [] }) => [...buildsOn, revision]);
  return { state: { ...state, waits, queued: { behind }, buildsOn: [...new Set(buildsOn)] }, replaces };
}

/** The head and the changed rollouts after one is committed, or leaves the queue. */
export function withRollout(
  { open: _, ...head }: Head,
  current: readonly RolloutState[],
  { state, replaces }: Placed,
  at: number,
): { readonly head: Head; readonly states: readonly RolloutState[] } {
  const others = current.filter((one) => one.revision !== state.revision && !replaces.includes(one));
  // A queued change takes no service from anyone yet.
  const staying = others.filter((one) =>
    staysCurrent(one, state.queued ? { ...state, services: [] } : state),
  );
  const latest = Math.max(head.latest, state.revision);
  const open = [...staying, state].map(({ revision }) => revision).filter((revision) => revision < latest);
  // Its text has the settings of the rollouts that it replaces, so it answers for those too.
  const inherits = replaces.some(({ settings }) => settings);
  return {
    head: { ...head, latest, ...(open.length > 0 && { open: open.sort((a, b) => a - b) }) },
    states: [...replaces.map((one) => supersede(one, at)), inherits ? { ...state, settings: true } : state],
  };
}
