import { setImmediate as nextTurn } from 'node:timers/promises';

/** How long work continues before other work gets its turn, ms. */
const sliceMs = 10;

/**
 * Divides long work, so that the controller keeps answering. Ask `isOver` often; it is cheap. If it is true,
 * wait for `next`.
 */
export class TimeSlicer {
  #startedAt: number = performance.now();

  get isOver(): boolean {
    return performance.now() - this.#startedAt >= sliceMs;
  }

  async next(): Promise<void> {
    await nextTurn();
    this.#startedAt = performance.now();
  }
}
