import type { Logger } from '@shoal/common';
import type { HostAccess } from '../context/host-access.js';
import type { RenderedService } from '../model/rendered.js';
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
    this.#known = services;
  }

  /**
   * After a restart they are rendered again. A service that renders differently is missing until it has been
   * applied.
   */
  async services(): Promise<readonly RenderedService[]> {
    const { manifest, services } = this.#host.state.current;
    const digests = new Set(services.map(({ digest }) => digest));
    const isInForce = ({ digest }: RenderedService): boolean => digests.has(digest);
    const known = this.#known.filter(isInForce);
    if (manifest === null || known.length === services.length) return known;
    try {
      const { services: rendered } = await this.#rendering.render(manifest);
      this.#known = rendered.filter(isInForce);
    } catch (thrown) {
      this.#logger.debug({ err: thrown }, 'the current configuration cannot be rendered');
    }
    return this.#known;
  }
}
