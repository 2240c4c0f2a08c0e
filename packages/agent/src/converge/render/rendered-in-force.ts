import type { Logger } from '@shoal/common';
import type { HostAccess } from '../context/host-access.js';
import type { RenderedService } from '../model/rendered.js';
import { isInForce } from '../model/state.js';
import type { HostRendering } from './host-rendering.js';

/**
 * The services in force as they were rendered when applied. A new rendering may differ because members joined
 * or left; that is a change for another attempt, not drift.
 */
export class RenderedInForce {
  readonly #host: HostAccess;
  readonly #rendering: HostRendering;
  readonly #logger: Logger;
  #known: readonly RenderedService[] = [];

  constructor(host: HostAccess, rendering: HostRendering, logger: Logger) {
    this.#host = host;
    this.#rendering = rendering;
    this.#logger = logger;
  }

  /** These services were applied. */
  set(services: readonly RenderedService[]): void {
    const others = this.#known.filter((old) => services.every(({ name }) => name !== old.name));
    const all = [...others, ...services];
    this.#known = this.#host.state.current.services.flatMap(
      ({ name }) => all.find((one) => one.name === name) ?? [],
    );
  }

  /** Undefined if this agent hasn't rendered the service as it is in force. */
  find(name: string): RenderedService | undefined {
    return this.#known.find((one) => one.name === name && isInForce(one, this.#host.state.current));
  }

  /**
   * After a restart they are rendered again. A service that renders differently is missing until it has been
   * applied.
   */
  async services(): Promise<readonly RenderedService[]> {
    const { manifest, services } = this.#host.state.current;
    const isCurrent = (service: RenderedService): boolean => isInForce(service, this.#host.state.current);
    const known = this.#known.filter(isCurrent);
    if (manifest === null || known.length === services.length) return known;
    try {
      const { services: rendered } = await this.#rendering.render(manifest);
      this.set(rendered.filter(isCurrent));
    } catch (thrown) {
      this.#logger.debug({ err: thrown }, 'the current configuration cannot be rendered');
    }
    return this.#known.filter(isCurrent);
  }
}
