import type { RolloutNode } from '../../fleet/rollout/state.js';
import type { Topology } from './topology.js';

/** A rollback that ended less than this before has left its errors in the traffic, ms. */
export const taintedMs: number = 70_000;

/** By service and node: when it last ran a good revision, ms since the epoch. */
export type GoodUntil = ReadonlyMap<string, ReadonlyMap<string, number>>;

/** The services whose traffic a change can hurt: the changed ones, their users, and what a changed balancer serves. */
export function affectedServices(
  changed: ReadonlySet<string>,
  topology: Pick<Topology, 'content' | 'needs' | 'pools'>,
): string[] {
  const users = Object.keys(topology.content.spec.services).filter((name) =>
    topology.needs(name).some((needed) => changed.has(needed)),
  );
  const served = topology.pools.filter(({ balancer }) => changed.has(balancer)).map(({ service }) => service);
  return [...new Set([...changed, ...users, ...served])];
}

/** Remembers when bad revisions began, so that a service's next change isn't compared with their errors. */
export class Baselines {
  readonly #services = new Map<string, { readonly goodUntil: Map<string, number>; undoneAt: number }>();

  /** A revision that affects these services was bad. In a series of them, the first one counts. */
  noteBad(
    services: readonly string[],
    nodes: readonly Pick<RolloutNode, 'node' | 'startedAt'>[],
    now: number,
  ): void {
    for (const service of services) {
      const goodUntil = new Map(this.#services.get(service)?.goodUntil);
      for (const { node, startedAt } of nodes)
        if (startedAt !== null && !goodUntil.has(node)) goodUntil.set(node, startedAt);
      this.#services.set(service, { goodUntil, undoneAt: now });
    }
  }

  /** These services are still being restored. */
  noteRestoring(services: readonly string[], now: number): void {
    for (const [service, known] of this.#services) if (services.includes(service)) known.undoneAt = now;
  }

  /** For a rollout that begins now. Forgets the services whose last minute has nothing of a bad revision. */
  begin(now: number): GoodUntil {
    for (const [service, { undoneAt }] of this.#services)
      if (now - undoneAt > taintedMs) this.#services.delete(service);
    return new Map([...this.#services].map(([service, { goodUntil }]) => [service, goodUntil]));
  }
}
