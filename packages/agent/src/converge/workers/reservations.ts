import { isProxyMembersStep } from '../proxy/proxy-steps.js';
import type { UpdateMode } from './service-worker.js';
import type { Workers } from './workers.js';

/** What an attempt does with the files of a service. */
export type FileUse = 'inspect' | 'wait' | 'change' | 'serve' | 'observe' | 'restore';

/**
 * What updates may do `during` each use, and `after` it has succeeded. A use that fails keeps its mode, because the files
 * may be half changed. One without `after` changes no file, so the former mode always returns.
 */
const modes: Readonly<Record<FileUse, { readonly during: UpdateMode; readonly after?: UpdateMode }>> = {
  // An update's reload would disturb a validation or a health check.
  inspect: { during: 'locked' },
  // Only for a service that the attempt hasn't touched.
  wait: { during: 'separate' },
  change: { during: 'locked', after: 'locked' },
  serve: { during: 'joined', after: 'joined' },
  observe: { during: 'observed', after: 'joined' },
  restore: { during: 'locked', after: 'separate' },
};

/**
 * The workers that one attempt has. It gets them only for a scope, so none can be forgotten: a revision with `hold`,
 * any other attempt from the `ServiceWorker.run` around it.
 */
export class Reservations {
  /** The failure of an update that has joined the attempt. */
  error: unknown;
  /** The digests of such updates whose files a service has rejected. */
  readonly rejected: Set<string> = new Set();
  readonly #workers: Workers;
  readonly #names = new Set<string>();
  readonly #proxyLists = new Map<string, readonly string[]>();

  /** `own`: the service whose worker runs the attempt. */
  constructor(workers: Workers, own?: string) {
    this.#workers = workers;
    if (own !== undefined) this.#names.add(own);
  }

  get names(): readonly string[] {
    return [...this.#names];
  }

  has(service: string): boolean {
    return this.#names.has(service);
  }

  /** Whether an update of the service may add steps to the attempt's journal. */
  isJoined(service: string): boolean {
    return this.has(service) && ['joined', 'observed'].includes(this.#workers.of(service).mode);
  }

  /**
   * Runs `work` once the running changes of these services have ended, and then releases all workers. `isHalfChanged`: an
   * earlier agent has left the service so, and no update may reach it even while the others are awaited.
   */
  async hold<T>(
    services: readonly string[],
    isHalfChanged: (service: string) => boolean,
    work: () => Promise<T>,
  ): Promise<T> {
    await Promise.all(
      services.map(async (name) => {
        await this.#workers.of(name).reserve();
        this.#names.add(name);
        if (isHalfChanged(name)) await this.#workers.of(name).enter('locked');
      }),
    );
    try {
      return await work();
    } finally {
      this.#names.clear();
      for (const name of services) this.#workers.of(name).release();
    }
  }

  /** Runs `work`, and lets updates do what that use allows. It ignores services whose worker the attempt doesn't have. */
  async withFiles<T>(services: readonly string[], use: FileUse, work: () => Promise<T>): Promise<T> {
    const { during, after } = modes[use];
    const workers = services.filter((name) => this.has(name)).map((name) => this.#workers.of(name));
    const former = workers.map((worker) => ({ worker, mode: worker.mode }));
    if (after !== undefined && during === 'locked') {
      // The others still follow while a slow update ends.
      if (workers.length > 1) await Promise.all(workers.map((worker) => worker.updated()));
      for (const name of services) this.#proxyLists.delete(name);
    }
    await Promise.all(workers.map((worker) => worker.enter(during)));
    if (after === undefined)
      return work().finally(() => Promise.all(former.map(({ worker, mode }) => worker.enter(mode))));
    const result = await work();
    if (after !== during) await Promise.all(workers.map((worker) => worker.enter(after)));
    return result;
  }

  /** The steps with the nodes of local proxies that the change has passed. They follow even while the service is locked. */
  proxyLists(service: string): readonly string[] {
    return this.#proxyLists.get(service) ?? [];
  }

  passed(service: string, step: string): void {
    if (!this.has(service)) return;
    if (isProxyMembersStep(step)) this.#proxyLists.set(service, [...this.proxyLists(service), step]);
    if (this.#proxyLists.has(service)) this.#workers.of(service).catchUp();
  }
}
