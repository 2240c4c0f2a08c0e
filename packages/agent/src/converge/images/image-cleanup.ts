import { rm } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from '@shoal/common';
import type { HostAccess } from '../context/host-access.js';
import type { KeptImage } from '../model/state.js';
import { type Cleanup, planCleanup } from './kept-images.js';
import { removeImage } from './podman.js';

export interface ImageCleanupOptions {
  readonly host: Pick<HostAccess, 'state' | 'clock' | 'run' | 'paths'>;
  /** Runs a job between revisions, and calls `update` afterwards. */
  readonly enqueue: (job: () => Promise<undefined>) => void;
  /** Aborts when the agent stops. */
  readonly stopping: AbortSignal;
  readonly logger: Logger;
}

/** Removes the images that Shoal fetched, once `planCleanup` allows it. Without any, it does nothing at all. */
export class ImageCleanup {
  readonly #options: ImageCleanupOptions;
  #timer: { readonly at: number; readonly cancel: AbortController } | undefined;

  constructor(options: ImageCleanupOptions) {
    this.#options = options;
    options.stopping.addEventListener('abort', () => this.#timer?.cancel.abort());
  }

  /** Call it after each task. `willRetry`: a postponed attempt may continue a download. */
  async update(willRetry: boolean): Promise<void> {
    const { host, logger } = this.#options;
    const { kept, remove, nextAt } = this.#plan();
    if (kept.length === 0) return;
    await this.#save(kept);
    this.#wakeAt(remove.length > 0 ? 0 : nextAt);
    if (willRetry) return;
    await rm(host.paths.images, { recursive: true, force: true }).catch((err: unknown) =>
      logger.warn({ err }, 'removing the temporary files of an image failed'),
    );
  }

  #plan(): Cleanup {
    const { state, clock } = this.#options.host;
    return planCleanup(state.current.images ?? [], state.current.services, clock.now());
  }

  async #save(images: readonly KeptImage[]): Promise<void> {
    const { host, logger } = this.#options;
    if (isDeepStrictEqual(images, host.state.current.images)) return;
    const err = await host.state.remember({ images });
    if (err !== undefined) logger.warn({ err }, 'the list of images could not be saved');
  }

  #wakeAt(at: number | undefined): void {
    const { host, stopping, enqueue } = this.#options;
    if (at === this.#timer?.at) return;
    this.#timer?.cancel.abort();
    this.#timer = undefined;
    if (at === undefined || stopping.aborted) return;
    const cancel = new AbortController();
    this.#timer = { at, cancel };
    void host.clock.sleep(Math.max(0, at - host.clock.now()), cancel.signal).then(() => {
      if (cancel.signal.aborted) return;
      this.#timer = undefined;
      enqueue(() => this.#removeOne());
    });
  }

  /** Only one, so that a revision doesn't wait for long. */
  async #removeOne(): Promise<undefined> {
    const { host, logger, stopping } = this.#options;
    const {
      kept,
      remove: [image],
    } = this.#plan();
    if (image === undefined) return;
    const problem = await removeImage(image, host.run, stopping);
    if (problem === undefined) {
      logger.info({ image }, 'unused image removed');
      await this.#save(kept.filter(({ name }) => name !== image));
    } else if (!stopping.aborted) {
      logger.warn({ image, problem }, 'an old image could not be removed; retrying in a day');
      const since = host.clock.now();
      await this.#save(kept.map((one) => (one.name === image ? { ...one, since } : one)));
    }
  }
}
