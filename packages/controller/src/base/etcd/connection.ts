import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { EtcdSettings } from '../config/store-settings.js';
import { closedError } from '../store/checks.js';
import { type Credentials, readCredentials } from './credentials.js';
import { Endpoint, type SendOptions } from './endpoint.js';
import { causeOf, expiredError, mayHaveArrived, outageError, refusalOf, timedOut } from './errors.js';
import type { Answers, Method } from './wire.js';

/** Limits of one call. */
export interface CallOptions extends SendOptions {
  /** For all attempts together. Default: 15000. */
  readonly timeoutMs?: number;
  /** Called for each failed attempt that etcd may have applied. */
  readonly onDoubt?: () => void;
}

const firstAttemptMs = 1000;
const shortestAttemptMs = 100;
const roundPauseMs = 100;
/** If all members refuse for longer than an election in etcd takes, calls stop waiting for them. */
const electionMs = 4000;

/** Sends requests to one member of etcd, and moves to the next when it fails or hangs. */
export class Connection {
  readonly settings: EtcdSettings;
  #credentials: Credentials;
  #endpoints: readonly Endpoint[];
  #current = 0;
  /** Since when all members have refused, by `performance.now`. */
  #refusedSince: number | undefined;
  #closed = false;

  constructor(settings: EtcdSettings, credentials: Credentials) {
    this.settings = settings;
    this.#credentials = credentials;
    this.#endpoints = this.#connect();
  }

  get credentials(): Credentials {
    return this.#credentials;
  }

  get endpoints(): readonly Endpoint[] {
    return this.#endpoints;
  }

  /** The member that gets the next request. */
  get current(): Endpoint {
    if (this.#closed) throw closedError();
    return this.#endpoints[this.#current] as Endpoint;
  }

  /** Repeats a request until a member answers. The request must be safe to apply twice. */
  async call<M extends Method>(method: M, request: object, options: CallOptions = {}): Promise<Answers[M]> {
    const { timeoutMs = 15_000, signal } = options;
    const start = performance.now();
    const elapsed = () => performance.now() - start;
    const causes = new Map<string, string>();
    // An attempt without time would fail, and move later calls away from a good member.
    const hasTime = () => causes.size === 0 || timeoutMs - elapsed() > shortestAttemptMs;
    for (let round = 0; hasTime(); round += 1) {
      // Later rounds wait longer, so that a slow etcd still gets its work done.
      const attemptMs = Math.max(firstAttemptMs, 2 * elapsed());
      for (let tried = 0; tried < this.#endpoints.length && hasTime(); tried += 1) {
        signal?.throwIfAborted();
        const endpoint = this.current;
        const limit = Math.min(attemptMs, timeoutMs - elapsed());
        try {
          const answer = await endpoint.call(method, request, limit, options);
          if (!options.local) this.#refusedSince = undefined;
          return answer;
        } catch (thrown) {
          const refusal = refusalOf(thrown, this.settings);
          if (refusal?.reason === 'etcd-access-denied' && (await this.reload())) continue;
          if (refusal !== undefined) throw refusal;
          if (mayHaveArrived(thrown)) options.onDoubt?.();
          signal?.throwIfAborted();
          if (limit >= firstAttemptMs || !causes.has(endpoint.url)) causes.set(endpoint.url, causeOf(thrown));
          if (endpoint === this.current) this.#current = (this.#current + 1) % this.#endpoints.length;
        }
      }
      if (round % 10 === 0) await this.reload();
      if (this.#isDown(causes)) break;
      if (hasTime()) await pause(roundPauseMs);
    }
    const error = outageError(causes);
    const { expiresAt = Number.POSITIVE_INFINITY } = this.#credentials;
    const hasExpired = error.reason === 'etcd-unreachable' && expiresAt < Date.now();
    throw hasExpired ? expiredError(this.settings, expiresAt) : error;
  }

  /** Reads certificates and password again, and reconnects if they have changed. Returns whether they have. */
  async reload(): Promise<boolean> {
    // During a renewal, certificate and key don't match for a moment.
    const read = await readCredentials(this.settings).catch(() => this.#credentials);
    if (this.#closed || isDeepStrictEqual(read, this.#credentials)) return false;
    const previous = this.#endpoints;
    this.#refusedSince = undefined;
    this.#credentials = read;
    this.#endpoints = this.#connect();
    for (const endpoint of previous) endpoint.close();
    return true;
  }

  close(): void {
    this.#closed = true;
    for (const endpoint of this.#endpoints) endpoint.close();
  }

  #isDown(causes: ReadonlyMap<string, string>): boolean {
    if (causes.size < this.#endpoints.length || [...causes.values()].includes(timedOut)) return false;
    this.#refusedSince ??= performance.now();
    return performance.now() - this.#refusedSince > electionMs;
  }

  #connect(): Endpoint[] {
    return this.settings.endpoints.map((url) => new Endpoint(url, this.#credentials, this.settings.user));
  }
}
