import { ShoalError } from '@shoal/common';
import type { Job } from './obtain.js';
import { OrderProgress } from './order-progress.js';

/** How many ended orders can still be followed. */
const keptOrders = 100;

/** The error for a second order of a name. */
export function alreadyOrdering(name: string): ShoalError {
  return new ShoalError('acme-order-in-progress', `Certificate "${name}" is already being ordered`, {
    hint: `Wait until that ends, then check it: shoal certificate show ${name}`,
  });
}

/** The orders that this controller runs, at most one for each name. */
export class Runs {
  readonly #running = new Map<string, { job: Job; progress: OrderProgress; done: Promise<void> }>();
  #ended: { name: string; progress: OrderProgress }[] = [];

  isRunning(name: string): boolean {
    return this.#running.has(name);
  }

  jobs(): Job[] {
    return [...this.#running.values()].map(({ job }) => job);
  }

  /**
   * Starts a job. The result resolves when it has ended, also if it failed.
   * @throws ShoalError `conflict`
   */
  start(job: Job, work: (progress: OrderProgress) => Promise<void>): Promise<void> {
    const { name } = job;
    if (this.isRunning(name)) throw alreadyOrdering(name);
    const progress = new OrderProgress();
    const end = (error?: ShoalError) => {
      this.#running.delete(name);
      this.#ended = [{ name, progress }, ...this.#ended].slice(0, keptOrders);
      progress.end(error);
    };
    const done = work(progress).then(
      () => end(),
      (error: unknown) => end(ShoalError.from(error)),
    );
    this.#running.set(name, { job, progress, done });
    return done;
  }

  /** Of the newest order of a name. @throws ShoalError `not_found` */
  progressOf(name: string): OrderProgress {
    const run = this.#running.get(name) ?? this.#ended.find((ended) => ended.name === name);
    if (run !== undefined) return run.progress;
    throw new ShoalError('acme-order-unknown', `This controller has no recent order of "${name}"`, {
      hint: `It may have restarted. Check the certificate: shoal certificate show ${name}`,
    });
  }

  /** Resolves when all have ended. */
  async idle(): Promise<void> {
    await Promise.all([...this.#running.values()].map(({ done }) => done));
  }
}
