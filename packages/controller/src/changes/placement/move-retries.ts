import { Backoff, getOrAdd, type PlanPlacement } from '@shoal/common';
import type { RolloutNode } from '../../fleet/rollout/state.js';

interface Retry {
  readonly backoff: Backoff;
  /** They aren't tried again while there are others. */
  readonly nodes: Set<string>;
  at: number;
  why: string;
}

/** When and where moves are tried again. Each service waits by itself, so that a broken one holds up no other. */
export class MoveRetries {
  readonly #monotonic: () => number;
  readonly #retries = new Map<string, Retry>();

  /** `monotonic`: a clock in ms that is never set. */
  constructor(monotonic: () => number) {
    this.#monotonic = monotonic;
  }

  /** By service, the nodes to avoid. */
  failedNodes(): Map<string, ReadonlySet<string>> {
    return new Map([...this.#retries].map(([service, { nodes }]) => [service, nodes]));
  }

  /** The services that may not move yet, each with the reason. */
  waiting(): Map<string, string> {
    const now = this.#monotonic();
    return new Map(
      [...this.#retries].flatMap(([service, { at, why }]) => (now < at ? [[service, why]] : [])),
    );
  }

  /** The rollout of a move didn't succeed. Only the services that failed wait, or all if none did. */
  failed(
    moves: readonly PlanPlacement[],
    revision: number,
    nodes: readonly Pick<RolloutNode, 'node' | 'failure'>[],
  ): void {
    const blamed = new Set<string>();
    for (const { node, failure } of nodes) {
      if (failure === null) continue;
      const there = moves.filter(({ changes }) => changes.some((change) => change.node === node));
      const named = there.filter(({ service }) => service === failure.service);
      for (const { service } of named.length > 0 ? named : there) {
        blamed.add(service);
        this.#of(service).nodes.add(node);
      }
    }
    for (const service of blamed.size > 0 ? blamed : moves.map((move) => move.service))
      this.#delay(service, `The move in revision ${revision} didn't succeed, and will be tried again`);
  }

  /** A move couldn't be committed. */
  refused(moves: readonly PlanPlacement[], why: string): void {
    for (const { service } of moves) this.#delay(service, why, 30_000);
  }

  /** Forgets the failures of these services. Default: of all. */
  reset(services: readonly string[] = [...this.#retries.keys()]): void {
    for (const service of services) this.#retries.delete(service);
  }

  /** Gives the failed nodes another chance once the wait is over. */
  forgiveNodes(): void {
    for (const { at, nodes } of this.#retries.values()) if (this.#monotonic() >= at) nodes.clear();
  }

  #delay(service: string, why: string, atMost?: number): void {
    const retry = this.#of(service);
    retry.at = this.#monotonic() + retry.backoff.next(0, atMost);
    retry.why = why;
  }

  #of(service: string): Retry {
    const backoff = new Backoff({ first: 10_000, longest: 3_600_000 });
    return getOrAdd(this.#retries, service, () => ({ backoff, nodes: new Set(), at: 0, why: '' }));
  }
}
