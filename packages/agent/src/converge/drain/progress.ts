import type { DrainAnswer__Output, DrainQuestion } from '@shoal/common';
import type { RenderedDrain } from '../model/rendered.js';

/** State of a service that is being drained. */
export interface DrainSnapshot {
  /** Milliseconds since load balancers were asked. */
  readonly elapsedMs: number;
  /** Milliseconds since the last request; undefined if there was none or requests aren't reported. */
  readonly sinceRequestMs: number | undefined;
}

/** `drained`: requests have stopped; `timeout`: they continue, but the time limit is reached. */
export type DrainProgress = 'waiting' | 'drained' | 'timeout';

/**
 * Whether a service can be interrupted now. Before `settle`, load balancers may not know of the drain yet, so
 * silence doesn't count.
 */
export function drainProgress(drain: RenderedDrain, snapshot: DrainSnapshot): DrainProgress {
  const { elapsedMs, sinceRequestMs } = snapshot;
  const silent = sinceRequestMs === undefined || sinceRequestMs >= drain.quietMs;
  if (elapsedMs >= drain.settleMs && silent) return 'drained';
  return elapsedMs >= Math.max(drain.timeoutMs, drain.settleMs) ? 'timeout' : 'waiting';
}

/** Asks the load balancers through the controller. Rejects if that can't be reached, or is older than 0.3.0. */
export type CheckDrain = (question: DrainQuestion) => Promise<DrainAnswer__Output>;
