import type { ClusterEvent } from '@shoal/common';
import { beginIteration } from '../../base/store/begin-iteration.js';
import { BoundedQueue } from '../../base/store/bounded-queue.js';

/** A subscriber that is further behind than this number of events is disconnected. */
const lagLimit = 10_000;
/** In large clusters, the limit is this many events for each node: a rollout changes all nodes several times. */
const lagPerNode = 10;

/** Publishes changes to all subscribers. */
export class EventBus {
  readonly #queues = new Set<BoundedQueue<ClusterEvent>>();
  readonly #lagLimit: () => number;

  /** `nodes`: how many the cluster has. */
  constructor(nodes: () => number = () => 0) {
    this.#lagLimit = () => Math.max(lagLimit, lagPerNode * nodes());
  }

  /** A function is only called if there are subscribers, because some events are expensive to create. */
  publish(event: ClusterEvent | (() => ClusterEvent)): void {
    if (this.#queues.size === 0) return;
    const made = typeof event === 'function' ? event() : event;
    for (const queue of this.#queues) queue.push(made);
  }

  /**
   * All events from now on. A subscriber that is too far behind gets `resource_exhausted`.
   */
  subscribe(signal: AbortSignal): AsyncIterable<ClusterEvent> {
    const end = (): void => queue.end();
    const queue = new BoundedQueue<ClusterEvent>(this.#lagLimit, () => {
      this.#queues.delete(queue);
      signal.removeEventListener('abort', end);
    });
    this.#queues.add(queue);
    signal.addEventListener('abort', end);
    if (signal.aborted) end();
    return queue;
  }

  /** Ends every subscription. */
  close(): void {
    for (const queue of [...this.#queues]) queue.end();
  }
}

/** Subscribes immediately, so that no change is missed while the current state is read. */
export function subscribeNow(
  events: Pick<EventBus, 'subscribe'>,
  signal: AbortSignal,
): AsyncIterable<ClusterEvent> {
  const { first, whole } = beginIteration(events.subscribe(signal));
  first.catch(() => undefined);
  return whole;
}
