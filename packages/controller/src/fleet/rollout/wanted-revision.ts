import type { Rollouts } from './rollouts.js';
import { wantedAmong } from './service-changes.js';

/** The revision that is being rolled out, or else the one that runs; 0: none. */
export function wantedRevision({
  head,
  newest,
  wanted,
}: Pick<Rollouts, 'head' | 'newest'> & { readonly wanted?: number }): number {
  return wanted ?? wantedAmong({ head, current: newest ? [newest] : [] });
}
