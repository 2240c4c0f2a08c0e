import type { StatBatch__Output, StatSample__Output } from '@shoal/common';

/** Smaller differences aren't corrected, ms: a batch also takes time to arrive. */
const toleratedMs = 2000;

/** Corrects the times of a node's samples by the difference between its clock and the controller's. */
export class NodeClock {
  #aheadMs = 0;

  /** The samples of a batch that was received at `now`, ms since the epoch. */
  correct(
    { samples, sentAtMs }: Pick<StatBatch__Output, 'samples' | 'sentAtMs'>,
    now: number,
  ): readonly StatSample__Output[] {
    // Version 0.1 doesn't send its time.
    if (sentAtMs === 0) return samples;
    const aheadMs = sentAtMs - now;
    // The correction only changes when it is wrong. Otherwise each batch would be shifted a little differently.
    if (Math.abs(aheadMs) <= toleratedMs) this.#aheadMs = 0;
    else if (Math.abs(aheadMs - this.#aheadMs) > toleratedMs) this.#aheadMs = aheadMs;
    const correction = this.#aheadMs;
    return correction === 0 ? samples : samples.map((sample) => shifted(sample, -correction));
  }
}

function shifted(sample: StatSample__Output, ms: number): StatSample__Output {
  const traffic = sample.traffic.map((slot) => ({ ...slot, atMs: slot.atMs + ms }));
  return { ...sample, atMs: sample.atMs + ms, traffic };
}
