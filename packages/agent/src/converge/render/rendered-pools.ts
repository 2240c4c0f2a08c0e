import type { PoolMemory, TemplateMember } from '@shoal/common';
import { type EnrolledNodes, stillEnrolled } from '../../membership/enrolled.js';
import type { BackendPorts } from '../../membership/offline-backends.js';
import { templateMember } from '../template/context.js';

type Pools = Readonly<Record<string, readonly TemplateMember[]>>;

/** The pools that templates receive in one rendering, and those in the rendering in force. */
export class RenderedPools implements PoolMemory {
  readonly #inForce: Pools;
  readonly #enrolled: EnrolledNodes | undefined;
  readonly #received: Record<string, readonly TemplateMember[]> = {};
  readonly #ports: Record<string, readonly number[]> = {};
  readonly #uses = new Set<string>();

  constructor(inForce: Pools, enrolled?: EnrolledNodes) {
    this.#enrolled = enrolled;
    this.#inForce = inForce;
  }

  last(service: string): readonly TemplateMember[] | undefined {
    const pool = Object.hasOwn(this.#inForce, service) ? this.#inForce[service] : undefined;
    return pool && this.#enrolled ? stillEnrolled(pool, this.#enrolled).map(templateMember) : pool;
  }

  /** `user`: the service whose templates took it. Default: it may be any. */
  took(service: string, pool: readonly TemplateMember[], user = '*'): void {
    this.#received[service] = pool;
    this.#uses.add(`${user} ${service}`);
  }

  isUsedBy(user: string, service: string): boolean {
    return this.#uses.has(`${user} ${service}`) || this.#uses.has(`* ${service}`);
  }

  usesPort(service: string, port: number): void {
    this.#ports[service] = [...new Set([...(this.#ports[service] ?? []), port])];
  }

  /** The ports that this rendering sends requests to, by service. */
  get ports(): BackendPorts {
    return this.#ports;
  }

  /** The pools of this rendering, by service. */
  get received(): Pools {
    return this.#received;
  }
}
