import type { RolloutStatus } from '@shoal/common';
import type { Rollouts } from './rollouts.js';

/** States of a rollout whose spec is running or being rolled out. */
const wanted: readonly RolloutStatus[] = ['running', 'paused', 'awaiting-promotion', 'succeeded'];

/** The revision that is being rolled out, or else the one that runs; 0: none. */
export function wantedRevision({ head, newest }: Pick<Rollouts, 'head' | 'newest'>): number {
  return newest !== undefined && wanted.includes(newest.status) ? head.latest : head.active;
}
