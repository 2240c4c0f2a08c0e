import type { Manifest } from '@shoal/common';
import type { HostRendering, Rendering } from './host-rendering.js';

/** The newest rendering of each manifest, so that all workers share one, and none returns to older members. */
export class RenderingCache {
  readonly #renderer: Pick<HostRendering, 'render'>;
  readonly #renderings = new Map<Manifest, Promise<Rendering>>();
  #paused: Promise<unknown> = Promise.resolve();

  constructor(renderer: Pick<HostRendering, 'render'>) {
    this.#renderer = renderer;
  }

  /** Rejects with StepFailed. */
  get(manifest: Manifest): Promise<Rendering> {
    const rendering =
      this.#renderings.get(manifest) ?? this.#paused.then(() => this.#renderer.render(manifest));
    this.#renderings.set(manifest, rendering);
    return rendering;
  }

  clear(): void {
    this.#renderings.clear();
  }

  /** Runs work that deletes files which a rendering could name. New renderings, and so all changes, wait for it. */
  pause(work: () => Promise<void>): Promise<void> {
    this.clear();
    const done = work();
    this.#paused = done.catch(() => {});
    return done;
  }
}
