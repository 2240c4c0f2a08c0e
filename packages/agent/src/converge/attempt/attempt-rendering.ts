import { isDeepStrictEqual } from 'node:util';
import type { Manifest } from '@shoal/common';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import type { HostRendering, Rendering } from '../render/host-rendering.js';

/** The desired state of an attempt: as rendered at its start, and updated when members change. */
export class AttemptRendering {
  readonly manifest: Manifest;
  #rendering: Rendering;

  private constructor(manifest: Manifest, rendering: Rendering) {
    this.manifest = manifest;
    this.#rendering = rendering;
  }

  /** Throws StepFailed. */
  static async create(manifest: Manifest, renderer: HostRendering): Promise<AttemptRendering> {
    return new AttemptRendering(manifest, await renderer.render(manifest));
  }

  get current(): Rendering {
    return this.#rendering;
  }

  /** The service as it should be now. It may have followed the members while an earlier one changed. */
  latest(service: RenderedService): RenderedService {
    return this.#rendering.services.find(({ name }) => name === service.name) ?? service;
  }

  /** The service has followed the members of this rendering. */
  follow(fresh: Rendering, service: RenderedService): void {
    const { sizes } = this.#rendering;
    const services = this.#rendering.services.map((known) => (known.name === service.name ? service : known));
    // Keep the sizes that the services in force were rendered with. Services that have to wait for their turn
    // aren't updated in the background.
    this.#rendering = { ...fresh, sizes, services };
  }

  /** Only these steps have followed. The result is no whole rendering, so it has no digest. */
  followSteps(service: RenderedService, followed: readonly RenderedStep[]): void {
    const known = this.latest(service);
    const steps = known.steps.map((step) => followed.find(({ id }) => id === step.id) ?? step);
    if (!isDeepStrictEqual(steps, known.steps)) this.follow(this.#rendering, { ...known, steps, digest: '' });
  }
}
