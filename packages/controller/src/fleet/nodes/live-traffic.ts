import type { OperationInput } from '@shoal/common';
import type { Nodes } from './nodes.js';

/** How long nodes send more samples after the last query, ms. */
const liveMs = 15_000;
/** How often nodes are asked while queries continue, ms. */
const renewMs = 5000;
/** Queries for a period that ended earlier aren't about live traffic, ms. */
const presentMs = 10_000;
/**
 * Samples that all live nodes together send per second. Up to 250 nodes send one each second, 500 nodes one
 * every two seconds.
 */
const samplesPerSecond = 250;
/** Nodes send a sample that often anyway, ms. */
const normalMs = 10_000;

type Query = Pick<OperationInput<'traffic.query'>, 'node' | 'service' | 'site' | 'until'>;

/** Asks nodes to send their requests more often while somebody looks at them. */
export class LiveTraffic {
  readonly #nodes: Pick<Nodes, 'sessions' | 'place' | 'measured'>;
  readonly #now: () => number;
  /** When each query was last passed on. */
  readonly #asked = new Map<string, number>();
  /** Until when each node sends more samples. */
  readonly #live = new Map<string, number>();

  /** `now`: ms since the epoch. */
  constructor(nodes: Pick<Nodes, 'sessions' | 'place' | 'measured'>, now: () => number) {
    this.#nodes = nodes;
    this.#now = now;
  }

  /** Call this with each query. */
  watch({ node, service, site, until }: Query): void {
    const now = this.#now();
    if (until !== undefined && until < now - presentMs) return;
    for (const [query, at] of this.#asked) if (Math.abs(now - at) >= renewMs) this.#asked.delete(query);
    const query = JSON.stringify([node, service, site]);
    if (this.#asked.has(query)) return;
    this.#asked.set(query, now);
    const sessions = this.#nodes
      .sessions()
      .filter(({ node: name }) => node === undefined || name === node)
      .filter(({ node: name }) => site === undefined || this.#nodes.place(name)?.site === site)
      .filter(({ node: name }) => this.#runs(name, service));
    for (const [name, end] of this.#live) if (end < now) this.#live.delete(name);
    for (const session of sessions) this.#live.set(session.node, now + liveMs);
    const everyMs = Math.ceil(this.#live.size / samplesPerSecond) * 1000;
    if (everyMs >= normalMs) return;
    for (const session of sessions) session.outbox.put({ liveTraffic: { everyMs, forMs: liveMs } });
  }

  /** `service` undefined: any. */
  #runs(node: string, service: string | undefined): boolean {
    const services = this.#nodes.measured(node)?.services ?? [];
    return services.some((status) => service === undefined || status.service === service);
  }
}
