import type { HostAccess } from '../context/host-access.js';
import type { ConvergeListener } from '../context/listener.js';
import type { ServiceInForce } from '../model/state.js';
import { type Certificate, certificatesOf } from './certificates.js';
import { followedNow } from './followed.js';
import type { HostAddresses } from './host-addresses.js';

/** What the watch needs. */
export interface FollowWatchOptions {
  readonly host: HostAccess;
  readonly addresses: HostAddresses;
  /** Applies what has changed since a service last read it. */
  readonly changed: () => void;
  readonly listener: ConvergeListener;
  /** Time between two checks, milliseconds. */
  readonly intervalMs: number;
}

/**
 * Watches what the services in force depend on: certificates that others renew, and addresses of host names.
 */
export class FollowWatch {
  readonly #options: FollowWatchOptions;
  #timer: NodeJS.Timeout | undefined;
  #looking: Promise<void> = Promise.resolve();
  #stopped = false;
  /** Differences at the last check. */
  #seen = '';
  /** The last differences that were passed on. If the program rejects a change, it isn't tried again. */
  #passedOn = '';
  #certificates: readonly Certificate[] = [];

  constructor(options: FollowWatchOptions) {
    this.#options = options;
  }

  /** Certificates of the services in force. */
  get certificates(): readonly Certificate[] {
    return this.#certificates;
  }

  start(): void {
    if (this.#stopped) return;
    this.#looking = this.look().catch(() => undefined);
    void this.#looking.then(() => {
      if (this.#stopped) return;
      this.#timer = setTimeout(() => this.start(), this.#options.intervalMs);
      this.#timer.unref();
    });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    clearTimeout(this.#timer);
    await this.#looking;
  }

  /**
   * Checks once. A difference is passed on when two checks in a row see it, because a certificate and its key
   * aren't written at the same moment.
   */
  async look(): Promise<void> {
    const { services } = this.#options.host.state.current;
    const differing = (await Promise.all(services.map((service) => this.#differing(service))))
      .flat()
      .join('\n');
    if (differing !== '' && differing === this.#seen && differing !== this.#passedOn) {
      this.#passedOn = differing;
      this.#options.changed();
    }
    this.#seen = differing;
    const certificates = await certificatesOf(services);
    if (JSON.stringify(certificates) === JSON.stringify(this.#certificates)) return;
    this.#certificates = certificates;
    this.#options.listener.reportChanged();
  }

  async #differing({ name, follows, files }: ServiceInForce): Promise<string[]> {
    if (follows === undefined) return [];
    const now = await followedNow(follows, files, this.#options.addresses);
    return Object.entries(now)
      .filter(([what, { digest }]) => files[what]?.digest !== digest)
      .map(([what, { digest }]) => `${name} ${what} ${digest}`);
  }
}
