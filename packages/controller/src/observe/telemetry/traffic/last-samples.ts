import type { StatSample__Output } from '@shoal/common';
import { lengthenedIntervalMs } from '../lengthened-interval.js';

/** A node that is silent for longer has stopped, so nothing is missing from it, ms. */
const silentMs = 15_000;
/** Nodes read their access logs about that often, so the newest requests of a sample are a little older, ms. */
const readMs = 250;
/** In longer steps, a few missing seconds matter less than showing the newest step. */
const shortStepMs = 60_000;

/** When each node has sent its last sample, to know up to which time requests are complete. */
export class LastSamples {
  readonly #samples = new Map<string, { readonly at: number; readonly lengthenedMs: number }>();

  add(node: string, { atMs: at, values }: Pick<StatSample__Output, 'atMs' | 'values'>): void {
    if (at >= (this.#samples.get(node)?.at ?? 0))
      this.#samples.set(node, { at, lengthenedMs: lengthenedIntervalMs(values) });
  }

  /** The time up to which the node's requests are known. */
  knownUntil(node: string, now: number): number {
    const { at = now, lengthenedMs = 0 } = this.#samples.get(node) ?? {};
    return Math.min(now, Math.max(at, now - silentMs - lengthenedMs));
  }

  /**
   * The same for several nodes: their median, so that single nodes that have stopped don't matter. Without nodes:
   * now. Nodes with a lengthened interval are waited for, or the last steps of `stepMs` would show too few requests.
   */
  knownUntilOf(nodes: readonly string[], now: number, stepMs: number): number {
    const known = nodes.map((node) => this.knownUntil(node, now)).sort((a, b) => a - b);
    const complete = nodes
      .filter((node) => this.#samples.get(node)?.lengthenedMs)
      .reduce((earliest, node) => Math.min(earliest, this.knownUntil(node, now)), Number.POSITIVE_INFINITY);
    const round = stepMs <= shortStepMs ? Math.floor : Math.ceil;
    return Math.min((known[Math.floor(known.length / 2)] ?? now) - readMs, round(complete / stepMs) * stepMs);
  }
}
