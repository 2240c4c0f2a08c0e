import { byPreference, NodeQueue } from './node-queue.js';
import type { Occupancy } from './occupancy.js';
import type { Criterion, Demand, Placed, Stop } from './question.js';

/** The instances of one service while they are being placed. */
export class Instances {
  readonly #demand: Demand;
  readonly #count: number;
  readonly #nodes: readonly Occupancy[];
  /** Without those that are gone. */
  readonly #live = new Set<Occupancy>();
  /** They stay until they are replaced, because their nodes may return. */
  readonly #gone: Occupancy[] = [];
  readonly #perSite = new Map<string, number>();
  readonly #starts = new Map<string, Criterion>();
  readonly #stops = new Map<string, Stop['why']>();

  /** Keeps the current instances that can stay and are needed. `nodes`: sorted by name. */
  constructor(demand: Demand, count: number, nodes: readonly Occupancy[]) {
    this.#demand = demand;
    this.#count = count;
    this.#nodes = nodes;
    for (const node of nodes.filter(({ host }) => demand.current.has(host.name))) {
      const conflict = node.conflict(demand);
      if (conflict !== undefined) this.#stops.set(node.host.name, conflict);
      else if (node.host.state !== 'missing' || node.host.forMs < demand.moveAfterMs) this.#put(node);
      else {
        node.add(demand);
        this.#gone.push(node);
      }
    }
    this.#stopSurplus();
    this.#dropGone();
  }

  /** Starts instances until there are enough. */
  fill(): void {
    if (this.#live.size >= this.#count) return;
    const free = this.#free(0);
    while (this.#live.size < this.#count) {
      const best = free.peek(this.#atSite);
      if (best === undefined) break;
      free.take(best.node);
      this.#start(best.node, best.by);
    }
    this.#dropGone();
  }

  /** Moves instances to sites that have at least two fewer. Returns whether it moved any. */
  spread(): boolean {
    if (!this.#demand.spreadsOverSites) return false;
    const free = this.#free(this.#demand.settleMs);
    const leaving = this.#leaving([...this.#live]);
    for (let hasMoved = false; ; hasMoved = true) {
      const to = free.peek(this.#atSite);
      const from = leaving.peek((node) => -this.#atSite(node))?.node;
      if (to === undefined || from === undefined) return hasMoved;
      if (this.#atSite(from) - this.#atSite(to.node) < 2) return hasMoved;
      free.take(to.node);
      leaving.take(from);
      this.#stop(from, 'spread');
      this.#start(to.node, 'site');
    }
  }

  result(): Placed {
    const demand = this.#demand;
    const names = (nodes: readonly Occupancy[]): string[] => nodes.map(({ host }) => host.name);
    const others = this.#live.size < this.#count ? this.#nodes.filter((node) => !node.has(demand)) : [];
    return {
      service: demand.service,
      count: this.#count,
      nodes: names(this.#nodes.filter((node) => node.has(demand))),
      stranded: names(this.#gone),
      starts: [...this.#starts].map(([node, by]) => ({ node, by })),
      stops: [...this.#stops].map(([node, why]) => ({ node, why })),
      refusals: others.flatMap((node) => {
        const why = node.obstacle(demand);
        return why === undefined ? [] : [{ node: node.host.name, why }];
      }),
    };
  }

  /** Instances that serve nobody stop first, whatever that does to the spread. */
  #stopSurplus(): void {
    const live = [...this.#live];
    const groups = [0, 1, 2].map((worth) => live.filter((node) => this.#worth(node) === worth));
    for (const leaving of groups.map((group) => this.#leaving(group))) {
      while (this.#live.size > this.#count) {
        const node = leaving.peek((one) => -this.#atSite(one))?.node;
        if (node === undefined) break;
        leaving.take(node);
        this.#stop(node, 'surplus');
      }
    }
  }

  #dropGone(): void {
    for (const node of this.#gone.splice(this.#count - this.#live.size)) {
      node.remove(this.#demand);
      this.#stops.set(node.host.name, { kind: 'gone' });
    }
  }

  #worth({ host: { name, state } }: Occupancy): number {
    if (state === 'missing') return 0;
    return state === 'drained' || this.#demand.spare.has(name) ? 1 : 2;
  }

  #free(settleMs: number): NodeQueue {
    const demand = this.#demand;
    const free = this.#nodes.filter(
      (node) => !node.has(demand) && node.host.forMs >= settleMs && node.obstacle(demand) === undefined,
    );
    return new NodeQueue(free, this.#group, byPreference);
  }

  /** Not starting an instance costs less than stopping one. */
  #leaving(nodes: readonly Occupancy[]): NodeQueue {
    const cost = (node: Occupancy): number => (this.#starts.has(node.host.name) ? -1 : this.#worth(node));
    const costs = new Map(nodes.map((node) => [node, cost(node)]));
    const order = (a: Occupancy, b: Occupancy): number =>
      (costs.get(a) ?? 0) - (costs.get(b) ?? 0) || byPreference(b, a);
    return new NodeQueue(nodes, this.#group, order);
  }

  readonly #group = ({ host }: Occupancy): string => (this.#demand.spreadsOverSites ? host.site : '');

  readonly #atSite = (node: Occupancy): number => this.#perSite.get(this.#group(node)) ?? 0;

  #put(node: Occupancy): void {
    node.add(this.#demand);
    this.#live.add(node);
    this.#perSite.set(this.#group(node), this.#atSite(node) + 1);
  }

  #start(node: Occupancy, by: Criterion): void {
    this.#put(node);
    if (!this.#stops.delete(node.host.name)) this.#starts.set(node.host.name, by);
  }

  #stop(node: Occupancy, kind: 'surplus' | 'spread'): void {
    node.remove(this.#demand);
    this.#live.delete(node);
    this.#perSite.set(this.#group(node), this.#atSite(node) - 1);
    if (!this.#starts.delete(node.host.name)) this.#stops.set(node.host.name, { kind });
  }
}
