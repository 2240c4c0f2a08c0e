import type { Logger } from 'pino';

/** A part of a process that can be started and stopped. */
export interface Lifecycle {
  start?(): void | Promise<void>;
  stop(): void | Promise<void>;
}

/** The running parts of a process. They are stopped in reverse order. */
export class ShutdownStack {
  readonly #logger: Logger;
  readonly #running: { readonly name: string; stop(): void | Promise<void> }[] = [];
  #stopping: Promise<void> | undefined;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /**
   * Starts a part. If that fails, all earlier parts are stopped and the error is thrown again. `start`
   * replaces the part's own method.
   */
  async start(name: string, part: Lifecycle, start?: () => void | Promise<void>): Promise<void> {
    this.#running.push({ name, stop: () => part.stop() });
    try {
      await (start ?? (() => part.start?.()))();
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** Adds something that already runs, so that it is stopped in order. */
  add(name: string, stop: () => void | Promise<void>): void {
    this.#running.push({ name, stop });
  }

  /**
   * Stops all parts in reverse order. If one fails to stop, that is logged and the others are stopped anyway.
   */
  stop(): Promise<void> {
    this.#stopping ??= this.#stopAll();
    return this.#stopping;
  }

  async #stopAll(): Promise<void> {
    for (const part of this.#running.reverse()) {
      this.#logger.debug({ part: part.name }, 'stopping');
      try {
        await part.stop();
      } catch (error) {
        this.#logger.error({ err: error, part: part.name }, 'not stopped cleanly');
      }
    }
  }
}
