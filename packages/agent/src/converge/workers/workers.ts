import { ServiceWorker, type WorkerOptions } from './service-worker.js';

/** The workers of a host. An idle worker has no timer, and costs only a few fields. */
export class Workers {
  readonly #options: WorkerOptions;
  readonly #workers = new Map<string, ServiceWorker>();
  readonly #waiting = new Set<() => void>();

  /** `becameIdle` is called when the last worker does. */
  constructor(options: WorkerOptions) {
    const becameIdle = (): void => {
      for (const look of this.#waiting) look();
      if (this.isIdle) options.becameIdle();
    };
    this.#options = { ...options, becameIdle };
  }

  of(service: string): ServiceWorker {
    const worker = this.#workers.get(service) ?? new ServiceWorker(service, this.#options);
    this.#workers.set(service, worker);
    return worker;
  }

  get busy(): readonly ServiceWorker[] {
    return [...this.#workers.values()].filter(({ isIdle }) => !isIdle);
  }

  get isIdle(): boolean {
    return this.busy.length === 0;
  }

  /** Resolves when these workers are idle at the same time. */
  idle(workers: readonly ServiceWorker[] = this.busy): Promise<void> {
    return new Promise((resolve) => {
      const look = (): void => {
        if (workers.every(({ isIdle }) => isIdle) && this.#waiting.delete(look)) resolve();
      };
      this.#waiting.add(look);
      look();
    });
  }
}
