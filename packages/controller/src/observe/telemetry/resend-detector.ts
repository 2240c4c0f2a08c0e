import type { StatBatch__Output } from '@shoal/common';

/** Finds out which samples of one stream the node may have sent before, perhaps to another controller. */
export class ResendDetector {
  /** By the node's clock, ms since the epoch. */
  #openedAt: number | undefined;

  /** Samples of this batch from the returned sequence number on are sent for the first time. */
  of({ firstNew, sentAtMs, samples }: Omit<StatBatch__Output, 'spoolId'>): number {
    if (firstNew > 0) return firstNew;
    // Older agents don't report it. They can only have sent samples that existed when this stream began.
    this.#openedAt ??= sentAtMs;
    const openedAt = this.#openedAt;
    const found = samples.find(({ atMs }) => atMs > openedAt);
    if (found !== undefined) this.#openedAt = 0;
    return found?.sequence ?? Number.POSITIVE_INFINITY;
  }
}
