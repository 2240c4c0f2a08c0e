import type { AcmeProgress, ShoalError } from '@shoal/common';
import { BoundedQueue } from '../../base/store/bounded-queue.js';

/** The steps and the outcome of one attempt, for anyone who follows it. */
export class OrderProgress {
  readonly #steps: AcmeProgress[] = [];
  readonly #followers = new Set<BoundedQueue<AcmeProgress>>();
  #outcome: { readonly error: ShoalError | undefined } | undefined;

  get isEnded(): boolean {
    return this.#outcome !== undefined;
  }

  add(text: string): void {
    this.#steps.push({ text });
    for (const follower of this.#followers) follower.push({ text });
  }

  end(error?: ShoalError): void {
    this.#outcome = { error };
    for (const follower of this.#followers) follower.end();
  }

  /** All steps, from the first. @throws ShoalError if the attempt failed */
  async *follow(signal: AbortSignal): AsyncGenerator<AcmeProgress> {
    const queue = new BoundedQueue<AcmeProgress>(10_000, () => this.#followers.delete(queue));
    const end = () => queue.end();
    this.#followers.add(queue);
    for (const step of this.#steps) queue.push(step);
    if (this.isEnded || signal.aborted) end();
    signal.addEventListener('abort', end);
    try {
      yield* queue;
    } finally {
      signal.removeEventListener('abort', end);
    }
    if (this.#outcome?.error !== undefined) throw this.#outcome.error;
  }
}
