import type { Manifest } from '@shoal/common';
import type { RenderedService } from '../model/rendered.js';
import { type ConvergeState, isInForce } from '../model/state.js';
import type { HostRendering, Rendering } from '../render/host-rendering.js';

/** The desired state of an attempt: as rendered at its start, and updated when members change. */
export class HeldRendering {
  readonly #manifest: Manifest;
  readonly #renderer: HostRendering;
  readonly #settled = new Set<string>();
  #rendering: Rendering;

  private constructor(manifest: Manifest, renderer: HostRendering, rendering: Rendering) {
    this.#manifest = manifest;
    this.#renderer = renderer;
    this.#rendering = rendering;
  }

  /** Throws StepFailed. */
  static async create(manifest: Manifest, renderer: HostRendering): Promise<HeldRendering> {
    return new HeldRendering(manifest, renderer, await renderer.render(manifest));
  }

  get current(): Rendering {
    return this.#rendering;
  }

  /**
   * Renders with the current members; undefined if that fails. The rendering after the attempt reports why.
   */
  async renderAgain(): Promise<Rendering | undefined> {
    return this.#renderer.render(this.#manifest).catch(() => undefined);
  }

  /** The service as it should be now. It may have followed the members while an earlier one changed. */
  latest(service: RenderedService): RenderedService {
    return this.#rendering.services.find(({ name }) => name === service.name) ?? service;
  }

  /** The attempt has finished with this service. */
  settled(service: string): void {
    this.#settled.add(service);
  }

  /**
   * Services that render differently with the current members and can be updated now: they are in force as
   * rendered before, or the attempt has finished with them. Excludes the service that is being changed.
   */
  followers(fresh: Rendering, changing: string, state: ConvergeState): readonly RenderedService[] {
    return fresh.services.filter((service) => {
      const known = this.#rendering.services.find(({ name }) => name === service.name);
      if (known === undefined || known.digest === service.digest) return false;
      if (service.name === changing) return false;
      return this.#settled.has(service.name) || isInForce(known, state);
    });
  }

  /** The service is now in force as in this rendering. */
  follow(fresh: Rendering, service: RenderedService): void {
    const { sizes } = this.#rendering;
    const services = this.#rendering.services.map((known) => (known.name === service.name ? service : known));
    // Keep the sizes that the services in force were rendered with. Services that have to wait for their turn
    // aren't among the followers.
    this.#rendering = { ...fresh, sizes, services };
    this.#settled.add(service.name);
  }
}
