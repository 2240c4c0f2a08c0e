import { portsClash, runsOn } from '@shoal/common';
import type { Demand, Host, Obstacle } from './model.js';

/** A node with the services that have been put on it so far. */
export class Occupancy {
  readonly host: Host;
  readonly #tenants = new Set<Demand>();
  #reservedBytes = 0;

  constructor(host: Host) {
    this.host = host;
  }

  get services(): number {
    return this.#tenants.size;
  }

  get freeBytes(): number {
    return this.host.memoryBytes - this.#reservedBytes;
  }

  has(demand: Demand): boolean {
    return this.#tenants.has(demand);
  }

  add(demand: Demand): void {
    this.#tenants.add(demand);
    this.#reservedBytes += demand.memoryBytes;
  }

  remove(demand: Demand): void {
    if (this.#tenants.delete(demand)) this.#reservedBytes -= demand.memoryBytes;
  }

  /** Why an instance that runs here can't stay. */
  conflict(demand: Demand): Obstacle | undefined {
    const { host } = this;
    if (!runsOn(demand, host)) return { kind: 'not-allowed' };
    const wanted = demand.ports(host.name);
    for (const tenant of this.#tenants) {
      const taken = tenant.ports(host.name).find((port) => wanted.some((own) => portsClash(own, port)));
      if (taken !== undefined) return { kind: 'port', port: taken.port, service: tenant.service };
    }
    return demand.memoryBytes > 0 && demand.memoryBytes > this.freeBytes ? { kind: 'memory' } : undefined;
  }

  /** Why no instance can start here. */
  obstacle(demand: Demand): Obstacle | undefined {
    const { name, state } = this.host;
    if (state !== 'ready' && runsOn(demand, this.host)) return { kind: state };
    return this.conflict(demand) ?? (demand.failed.has(name) ? { kind: 'failed' } : undefined);
  }
}
