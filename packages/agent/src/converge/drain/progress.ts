import type { DrainAnswer__Output, DrainQuestion } from '@shoal/common';
import type { RenderedDrain } from '../model/rendered.js';

/** How long the last pages have to load their assets once the load balancers have confirmed, in milliseconds. */
export const lastAssetsMs: number = 1500;

/** State of a service that is being drained. */
export interface DrainSnapshot {
  /** Milliseconds since load balancers were asked. */
  readonly elapsedMs: number;
  /** Milliseconds since the last request; undefined if there was none or requests aren't reported. */
  readonly sinceRequestMs: number | undefined;
  /** Milliseconds since all clients are known to have stopped sending; undefined if they aren't. */
  readonly confirmedMs?: number | undefined;
}

/** `drained`: requests have stopped; `timeout`: they continue, but the time limit is reached. */
export type DrainProgress = 'waiting' | 'drained' | 'timeout';

/**
 * Whether new requests have stopped. Before `settle`, load balancers may not know of the drain yet, so silence
 * only counts if they have confirmed it.
 */
export function drainProgress(drain: RenderedDrain, snapshot: DrainSnapshot): DrainProgress {
  const { elapsedMs, sinceRequestMs, confirmedMs = 0 } = snapshot;
  const silent = sinceRequestMs === undefined || sinceRequestMs >= drain.quietMs;
  const { settleMs, minimumMs = settleMs } = drain;
  const leastMs = confirmedMs >= lastAssetsMs ? minimumMs : Math.max(settleMs, minimumMs);
  if (elapsedMs >= leastMs && silent) return 'drained';
  return elapsedMs >= Math.max(drain.timeoutMs, leastMs) ? 'timeout' : 'waiting';
}

/** Asks the load balancers through the controller. Rejects if that can't be reached. */
export type CheckDrain = (question: DrainQuestion) => Promise<DrainAnswer__Output>;
