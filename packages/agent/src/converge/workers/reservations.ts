import { isProxyMembersStep } from '../proxy/proxy-steps.js';
import type { Workers } from './workers.js';

/** The workers that one attempt has. Calls for other services do nothing. */
export class Reservations {
  /** The service whose traffic is being judged. No update may restart it. */
  observed: string | undefined;
  /** The failure of an update that has joined the attempt. */
  error: unknown;
  /** The digests of such updates whose files a service has rejected. */
  readonly rejected: Set<string> = new Set();
  readonly #workers: Workers;
  readonly #names = new Set<string>();
  readonly #joined = new Set<string>();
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

  /** Waits for the service's running change. False: `signal` ended the wait. */
  async reserve(service: string, signal?: AbortSignal): Promise<boolean> {
    if (!this.has(service) && (await this.#workers.of(service).reserve(signal))) this.#names.add(service);
    return this.has(service);
  }

  /** Call it while the service is locked. */
  release(service: string): void {
    this.#joined.delete(service);
    if (this.#names.delete(service)) this.#workers.of(service).release();
  }

  /** Keeps all updates away from the service's files. */
  async lock(service: string): Promise<void> {
    this.#proxyLists.delete(service);
    if (this.has(service)) await this.#workers.of(service).lock();
  }

  async lockAll(): Promise<void> {
    // The others still follow while a slow one ends.
    await Promise.all(this.names.map((name) => this.#workers.of(name).updated()));
    await Promise.all(this.names.map((name) => this.lock(name)));
  }

  /**
   * Allows updates. If the service has its `old` version, they have their own journal, because a rollback must not bring
   * back a former pool. With the `new` one they join the attempt, because a file can have only one backup.
   */
  unlock(service: string, version: 'old' | 'new'): void {
    if (!this.has(service)) return;
    this.#joined[version === 'new' ? 'add' : 'delete'](service);
    this.#workers.of(service).unlock();
  }

  isJoined(service: string): boolean {
    return this.#joined.has(service);
  }

  async whileLocked<T>(service: string, work: () => Promise<T>): Promise<T> {
    const worker = this.#workers.of(service);
    if (!this.has(service) || worker.isLocked) return work();
    await worker.lock();
    return work().finally(() => worker.unlock());
  }

  /** For a wait before the service's first step. */
  async whileUnlocked<T>(service: string, wait: () => Promise<T>): Promise<T> {
    if (!this.has(service)) return wait();
    this.unlock(service, 'old');
    return wait().finally(() => this.#workers.of(service).lock());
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
