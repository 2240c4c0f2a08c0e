import { sampleIntervalMetric } from '@shoal/common';

/** Time between samples while requests fail, milliseconds. */
const failingMs = 2000;
/** Shortest time between samples that somebody can ask for, milliseconds. */
const shortestMs = 250;

/** What the time between two samples depends on. */
export interface SampleNeed {
  /** Of regular samples, milliseconds. */
  readonly intervalMs: number;
  /** Many requests are failing. */
  readonly isFailing: boolean;
  /** Somebody is looking at the traffic, and asks for this time; undefined: nobody is. */
  readonly liveMs: number | undefined;
}

/** Time between two samples, milliseconds. */
export function timeBetweenSamples({ intervalMs, isFailing, liveMs }: SampleNeed): number {
  const needed = [intervalMs];
  if (isFailing) needed.push(failingMs);
  if (liveMs !== undefined) needed.push(Math.max(liveMs, shortestMs));
  return Math.min(...needed);
}

/** The time between regular samples, which an overloaded controller can lengthen. All times are milliseconds. */
export class SampleInterval {
  /** What the controller asks for. It applies from the next regular sample on, which announces it. */
  minMs = 0;
  readonly #configuredMs: number;
  readonly #random: () => number;
  #ms: number;
  #isLengthened = false;

  constructor(configuredMs: number, random: () => number = Math.random) {
    this.#configuredMs = configuredMs;
    this.#ms = configuredMs;
    this.#random = random;
  }

  /** From the last regular sample to the next. */
  get ms(): number {
    return this.#ms;
  }

  /** Call this with each regular sample. Returns the metrics to add to it. */
  advance(): Record<string, number> {
    const wasLengthened = this.#isLengthened;
    this.#isLengthened = this.minMs > this.#configuredMs;
    this.#ms = Math.max(this.minMs, this.#configuredMs);
    if (!this.#isLengthened) return {};
    // Otherwise all agents would send in the same part of the longer interval.
    if (!wasLengthened)
      this.#ms -=
        Math.floor(this.#random() * Math.floor(this.minMs / this.#configuredMs)) * this.#configuredMs;
    return { [sampleIntervalMetric]: this.minMs / 1000 };
  }
}
