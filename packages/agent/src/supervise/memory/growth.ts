/** The name under which `MemoryGrowth` gets the memory that no watched unit uses. */
export const otherPrograms = '';

/** A new unit counts as having used nothing for this long, so that what it takes at its start is growth. */
const startMs = 60_000;
/** Older usage fades. */
const horizonMs = 7 * 86_400_000;
/** A unit keeps its average through a restart of up to this long. */
const absenceMs = 300_000;

interface Average {
  readonly bytes: number;
  /** The time that it covers, milliseconds. */
  readonly spanMs: number;
  readonly seenAt: number;
}

/**
 * Measures how much more memory each unit uses than it does on average. Size alone would blame a large, steady program
 * for its neighbor's leak. The size at the start would blame one that has warmed up since.
 */
export class MemoryGrowth {
  readonly #averages = new Map<string, Average>();
  #measuredAt: number | undefined;

  /**
   * Takes the bytes that each running unit uses, and returns each one's growth in bytes, which can be negative.
   * `now`: milliseconds of a monotonic clock.
   */
  measure(usage: ReadonlyMap<string, number>, now: number): Map<string, number> {
    const stepMs = now - (this.#measuredAt ?? now);
    const growth = new Map<string, number>();
    for (const [unit, used] of usage) {
      // Nothing is known about the past of what ran before the first measurement.
      const first = { bytes: this.#measuredAt === undefined ? used : 0, spanMs: startMs };
      const before = this.#averages.get(unit) ?? first;
      const spanMs = Math.min(before.spanMs + stepMs, horizonMs);
      const bytes = before.bytes + (used - before.bytes) * Math.min(1, stepMs / spanMs);
      this.#averages.set(unit, { bytes, spanMs, seenAt: now });
      growth.set(unit, used - bytes);
    }
    for (const [unit, { seenAt }] of this.#averages)
      if (now - seenAt > absenceMs) this.#averages.delete(unit);
    this.#measuredAt = now;
    return growth;
  }
}
