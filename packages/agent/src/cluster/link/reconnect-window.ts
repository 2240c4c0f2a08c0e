import type { StreamEnd } from './control-stream.js';

/**
 * Spreads the attempts of a large cluster's agents. Each tries once in every window, at a random point of it. So they
 * arrive evenly, whenever the controller returns.
 */
export class ReconnectWindow {
  readonly #random: () => number;
  #lengthMs = 0;
  #hasOffset = false;

  constructor(random: () => number = Math.random) {
    this.#random = random;
  }

  /** 0: there is no window. */
  get lengthMs(): number {
    return this.#lengthMs;
  }

  /** Call this while connected, with the length that the controller wants. */
  open(lengthMs: number): void {
    this.#lengthMs = lengthMs;
    this.#hasOffset = false;
  }

  /** The wait after a connection or an attempt has ended. `usualMs`: the wait without a window. */
  next({ welcomed, error, retryAfterMs }: StreamEnd, usualMs: number): number {
    // This may be the only link that was lost.
    if (welcomed && error.reason !== 'controller-stopping') return usualMs;
    if (retryAfterMs > 0) return usualMs;
    if (this.#hasOffset) return Math.max(usualMs, this.lengthMs);
    this.#hasOffset = true;
    return usualMs + this.#random() * this.lengthMs;
  }
}
