import type { SimNode, SimService, World } from './world.js';

/** A random world, and the things that happen to it. */
export class History {
  readonly world: World = { now: 0, nodes: [], services: [] };
  readonly #random: () => number;
  readonly #sites: readonly string[];
  #joined = 0;

  constructor(random: () => number) {
    this.#random = random;
    this.#sites = ['ams', 'ber', 'cph', 'dub'].slice(this.#below(4));
    const size = random() < 0.85 ? 2 + this.#below(6) : 10 + this.#below(20);
    while (this.world.nodes.length < size) this.#join();
    for (let left = 1 + this.#below(4); left > 0; left -= 1) this.#addService();
    if (random() < 0.7) this.world.now = 1000;
  }

  /** Lets time pass and some things happen. Returns them in words. */
  next(): string {
    this.world.now += this.#pick([0, 1, 10, 30, 40, 120, 600]);
    return Array.from({ length: this.#pick([1, 1, 1, 2, 4]) }, () => this.#event()).join('; ');
  }

  #event(): string {
    const { world } = this;
    const node = this.#pick(world.nodes);
    const service = this.#pick(world.services);
    const edit = (change: Partial<SimService>): string => {
      Object.assign(service, change, { isEdited: true });
      return `${service.name} gets ${JSON.stringify(change)}`;
    };
    const ofSite = world.nodes.filter(({ site }) => site === node.site);
    const lost = world.nodes.filter(({ state }) => state !== 'ready');
    const events: (() => string)[] = [
      () => edit({ count: this.#count() }),
      () => edit({ count: this.#count() }),
      () => edit({ nodes: this.#selector() }),
      () => edit({ memory: this.#below(4) }),
      () => edit({ port: this.#port() }),
      () => edit({ spreads: !service.spreads }),
      () => this.#turn([node], 'missing'),
      () => this.#turn([node], this.#pick(['missing', 'offline', 'drained'])),
      () => this.#turn(ofSite, this.#pick(['missing', 'ready'])),
      () => this.#turn(lost.slice(0, 1), 'ready'),
      () => this.#turn(lost, 'ready'),
      () => this.#join(),
      () => this.#remove(node),
      () => this.#addService(),
      () => {
        service.unhealthy = this.#some(service.running, 0.3);
        service.failed = this.#some(world.nodes, 0.15).map(({ name }) => name);
        return `${service.name} is unhealthy on [${service.unhealthy}] and has failed on [${service.failed}]`;
      },
    ];
    return this.#pick(events)();
  }

  #turn(nodes: readonly SimNode[], state: SimNode['state']): string {
    for (const node of nodes) {
      if ((node.state === 'missing') !== (state === 'missing')) node.since = this.world.now;
      node.state = state;
    }
    return `${state}: [${nodes.map(({ name }) => name)}]`;
  }

  #join(): string {
    this.#joined += 1;
    const name = `${this.#pick([...'klmn'])}${this.#joined}`;
    const { nodes, now } = this.world;
    const memory = this.#pick([2, 4, 4, 4, 8]);
    nodes.push({ name, site: this.#pick(this.#sites), memory, state: 'ready', since: now });
    return `${name} joins`;
  }

  #remove(node: SimNode): string {
    const { world } = this;
    if (world.nodes.length === 1) return 'nothing';
    world.nodes = world.nodes.filter((other) => other !== node);
    for (const service of world.services)
      service.running = service.running.filter((name) => name !== node.name);
    return `${node.name} is removed`;
  }

  #addService(): string {
    const { services } = this.world;
    if (services.length >= 6) return 'nothing';
    const name = `s${services.length + 1}`;
    services.push({
      name,
      nodes: this.#selector(),
      count: this.#random() < 0.2 ? undefined : this.#count(),
      memory: this.#pick([0, 0, 1, 1, 2, 3]),
      port: this.#port(),
      portAt: this.#random() < 0.15 ? { [this.#pick(this.#sites)]: this.#port() } : {},
      spreads: this.#random() < 0.5,
      moveAfter: this.#pick([10, 120, 120, Number.POSITIVE_INFINITY]),
      isEdited: true,
      running: [],
      unhealthy: [],
      failed: [],
    });
    return `${name} is added`;
  }

  #selector(): SimService['nodes'] {
    const names = this.#some(this.world.nodes, 0.7).map(({ name }) => name);
    return this.#pick<SimService['nodes']>(['all', 'all', 'all', names, { site: this.#pick(this.#sites) }]);
  }

  #count(): number {
    return this.#random() < 0.05 ? 0 : 1 + this.#below(this.world.nodes.length * 0.7);
  }

  #port(): number {
    return 80 + this.#below(6);
  }

  #some<T>(all: readonly T[], share: number): T[] {
    return all.filter(() => this.#random() < share);
  }

  #pick<T>(all: readonly T[]): T {
    return all[this.#below(all.length)] as T;
  }

  #below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }
}
