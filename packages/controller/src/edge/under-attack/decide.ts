import type { AttackView } from '@shoal/common';
import type { FloodThreshold } from './settings.js';

/** Whether the providers should protect the cluster. It is stored. Times are ms since the epoch. */
export interface Mode {
  readonly attack: AttackView | null;
  /** The threshold is ignored until then. */
  readonly pausedUntil: number;
  /** The last period that the threshold started and ended, with its minimum duration. */
  readonly last: { readonly endedAt: number; readonly minimumMs: number } | null;
}

export const neverAttacked: Mode = { attack: null, pausedUntil: 0, last: null };

/** What this controller has measured without a break. */
export interface Observation {
  /** Since when the rate is at or above the threshold; null: it isn't, or it is unknown. */
  readonly floodSince: number | null;
  /** Since when it is below; null: it isn't, or it is unknown. */
  readonly calmSince: number | null;
  /** When a flood was last seen, or else when measuring began. */
  readonly floodAt: number;
}

/** A flood that returns within this time doubles the minimum duration, ms. */
const returnMs = 3_600_000;
const longestMinimumMs = 8 * 3_600_000;
/** Without figures, the mode ends this long after the last flood was seen, ms. */
const blindMs = 3_600_000;

/** Adds a measurement. `perSecond`: null if it is unknown. `before`: undefined for the first one. */
export function observe(
  before: Observation | undefined,
  perSecond: number | null,
  { requestsPerSecond }: FloodThreshold,
  now: number,
): Observation {
  if (perSecond !== null && perSecond >= requestsPerSecond)
    return { floodSince: before?.floodSince ?? now, calmSince: null, floodAt: now };
  const calmSince = perSecond === null ? null : (before?.calmSince ?? now);
  return { floodSince: null, calmSince, floodAt: before?.floodAt ?? now };
}

/** The threshold with what was measured. */
export type ObservedThreshold = FloodThreshold & Observation;

/** Whether the threshold has been passed for long enough. */
export function isFlood({ floodSince, forMs }: ObservedThreshold, now: number): boolean {
  return floodSince !== null && now - floodSince >= forMs;
}

/** The mode after a measurement; the same object if nothing changes. `watched`: undefined without a threshold. */
export function decide(mode: Mode, watched: ObservedThreshold | undefined, now: number): Mode {
  const { attack } = mode;
  if (attack === null)
    return watched && now >= mode.pausedUntil && isFlood(watched, now) ? started(mode, watched, now) : mode;
  if (now < attack.until) return mode;
  if (watched === undefined) return { ...mode, attack: null };
  // In a flood the threshold takes over, so that there is no gap.
  if (attack.by !== null)
    return isFlood(watched, now) ? started(mode, watched, now) : { ...mode, attack: null };
  if (!isOver(watched, now)) return mode;
  return { ...mode, attack: null, last: { endedAt: now, minimumMs: attack.until - attack.since } };
}

/** The protection hides the flood, so only its return shows that the last period was too short. */
function started(mode: Mode, { minimumMs }: FloodThreshold, now: number): Mode {
  const { last } = mode;
  const grown =
    last !== null && now - last.endedAt < returnMs ? Math.min(last.minimumMs * 2, longestMinimumMs) : 0;
  return { ...mode, attack: { since: now, by: null, until: now + Math.max(minimumMs, grown) } };
}

function isOver({ floodSince, calmSince, floodAt, calmMs }: ObservedThreshold, now: number): boolean {
  if (floodSince !== null) return false;
  return (calmSince !== null && now - calmSince >= calmMs) || now - floodAt >= Math.max(blindMs, calmMs);
}

/** The mode after a start by hand. It replaces the end of a period in progress. */
export function startedByHand(mode: Mode, by: string, forMs: number, now: number): Mode {
  return { ...mode, pausedUntil: 0, attack: { since: mode.attack?.since ?? now, by, until: now + forMs } };
}

/** The mode after a stop by hand. */
export function stoppedByHand(pauseMs: number, now: number): Mode {
  return { ...neverAttacked, pausedUntil: now + pauseMs };
}
