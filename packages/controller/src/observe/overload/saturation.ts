import { doubledWait } from '@shoal/common';

/** Share of the time in which the main thread is busy. From this on, work begins to queue. */
const saturatedLoad = 0.85;
const calmLoad = 0.5;
/** Fewer agents' samples take less than a hundredth of a core, so nothing would be gained. */
const fewestLinks = 100;
const shortestCalmMs = 120_000;
const hourMs = 3_600_000;

/** Times are ms by a clock that is never set. */
export interface Saturation {
  readonly isSaturated: boolean;
  /** While it is saturated: when it was last busy. Otherwise: when that ended. */
  readonly at: number;
  /** How many times in a row it was saturated again within an hour. */
  readonly relapses: number;
}

export const unsaturated: Saturation = { isSaturated: false, at: Number.NEGATIVE_INFINITY, relapses: 0 };

/**
 * The state after a measurement. `load`: 0 to 1. The calm may only be due to the fewer samples, so it has to last
 * twice as long after each relapse.
 */
export function nextSaturation(
  before: Saturation,
  { load, links, now }: { readonly load: number; readonly links: number; readonly now: number },
): Saturation {
  const { isSaturated, at, relapses } = before;
  if (!isSaturated) {
    if (load < saturatedLoad || links < fewestLinks) return before;
    return { isSaturated: true, at: now, relapses: now - at < hourMs ? relapses + 1 : 0 };
  }
  if (load >= calmLoad) return { isSaturated, at: now, relapses };
  const isOver = now - at >= doubledWait(shortestCalmMs, relapses, hourMs);
  return isOver ? { isSaturated: false, at: now, relapses } : before;
}
