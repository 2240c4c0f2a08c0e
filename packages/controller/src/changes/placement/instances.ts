import { type Criterion, type Demand, type Placed, replaceAfterMs, type Stop } from './model.js';
import { byPreference, criteriaOf, type RankedNode, roundRobin } from './node-order.js';
import type { Occupancy } from './occupancy.js';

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

  /** How many more free nodes it has than it needs. */
  slack(): number {
    const needed = this.#count - this.#live.size;
    return needed === 0 ? Number.MAX_SAFE_INTEGER : this.#free(0).length - needed;
  }

  /** Starts instances until there are enough. */
  fill(): void {
    this.#fillTo(this.#count - this.#gone.length, 0);
    this.#fillTo(this.#count, replaceAfterMs(this.#demand.settleMs));
    this.#dropGone();
  }

  /** Moves instances to sites that have at least two fewer. Returns whether it moved any. */
  spread(): boolean {
    if (!this.#demand.spreadsOverSites) return false;
    const free = this.#arriving(this.#demand.settleMs);
    const leaving = this.#leaving([...this.#live]);
    for (let moved = 0; ; moved += 1) {
      const [from, to] = [leaving[moved]?.node, free[moved]?.node];
      if (to === undefined || from === undefined) return moved > 0;
      if (this.#atSite(from) - this.#atSite(to) < 2) return moved > 0;
      this.#stop(from, 'spread');
      this.#start(to, 'site');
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
      refusals: others.map((node) => ({
        node: node.host.name,
        why: node.obstacle(demand) ?? { kind: 'returned' },
      })),
    };
  }

  #fillTo(count: number, settleMs: number): void {
    if (this.#live.size >= count) return;
    const ranked = this.#arriving(settleMs);
    const criteria = criteriaOf(ranked, this.#isRecent);
    for (const [index, { node }] of ranked.slice(0, count - this.#live.size).entries())
      this.#start(node, criteria[index] ?? 'name');
  }

  /** Instances that serve nobody stop first, whatever that does to the spread. */
  #stopSurplus(): void {
    for (const worth of [0, 1, 2]) {
      const surplus = this.#live.size - this.#count;
      if (surplus <= 0) return;
      const leaving = this.#leaving([...this.#live].filter((node) => this.#worth(node) === worth));
      for (const { node } of leaving.slice(0, surplus)) this.#stop(node, 'surplus');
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

  #free(settleMs: number): Occupancy[] {
    const demand = this.#demand;
    return this.#nodes.filter(
      (node) => !node.has(demand) && node.host.forMs >= settleMs && node.obstacle(demand) === undefined,
    );
  }

  #arriving(settleMs: number): RankedNode[] {
    const order = (a: Occupancy, b: Occupancy): number =>
      Number(this.#isRecent(a)) - Number(this.#isRecent(b)) || byPreference(a, b);
    return roundRobin(this.#free(settleMs), this.#group, this.#atSite, order);
  }

  /** Not starting an instance costs less than stopping one. */
  #leaving(nodes: readonly Occupancy[]): RankedNode[] {
    const cost = (node: Occupancy): number => (this.#starts.has(node.host.name) ? -1 : this.#worth(node));
    const costs = new Map(nodes.map((node) => [node, cost(node)]));
    const order = (a: Occupancy, b: Occupancy): number =>
      (costs.get(a) ?? 0) - (costs.get(b) ?? 0) || byPreference(b, a);
    return roundRobin(nodes, this.#group, (node) => -this.#atSite(node), order);
  }

  /** Such nodes come last: one of the others, if it stayed free, could cause a move for an even spread right away. */
  readonly #isRecent = ({ host }: Occupancy): boolean =>
    this.#demand.spreadsOverSites && host.forMs < this.#demand.settleMs;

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
