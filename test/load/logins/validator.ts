import { createPublicKey, verify, type webcrypto } from 'node:crypto';
import { Browser } from './browser.js';
import type { LoginOptions } from './report.js';

type Key = webcrypto.JsonWebKey & { readonly kid?: string };

const decoded = <T>(part: string): T => JSON.parse(Buffer.from(part, 'base64url').toString()) as T;

/** Checks tokens against a cached key set, like a gateway. An unknown key doesn't refresh the cache. */
export class Validator {
  readonly keys: Set<string> = new Set();
  checks = 0;
  refused = 0;
  readonly #options: LoginOptions;
  #cached: { readonly until: number; readonly keys: Promise<Key[]> } | undefined;

  constructor(options: LoginOptions) {
    this.#options = options;
    // All checks wait for this answer, so it must not get caught in the fault that is measured.
    if (options.perSecond > 0) void this.#keys();
  }

  /** Throws if the keys can't be fetched. */
  async check(token: string): Promise<'valid' | 'expired' | 'refused'> {
    const [header = '', payload = '', signature = ''] = token.split('.');
    const { kid } = decoded<{ kid: string }>(header);
    const { iss, exp } = decoded<{ iss: string; exp: number }>(payload);
    const key = (await this.#keys()).find((one) => one['kid'] === kid);
    if (exp * 1000 <= Date.now()) return 'expired';
    this.keys.add(kid);
    this.checks += 1;
    const signed = Buffer.from(`${header}.${payload}`);
    const isSigned =
      key &&
      verify('sha256', signed, createPublicKey({ key, format: 'jwk' }), Buffer.from(signature, 'base64url'));
    if (isSigned && iss === `https://${this.#options.host}/realms/${this.#options.realm}`) return 'valid';
    this.refused += 1;
    return 'refused';
  }

  #keys(): Promise<Key[]> {
    if (this.#cached !== undefined && Date.now() < this.#cached.until) return this.#cached.keys;
    const { realm, cacheSeconds = 300 } = this.#options;
    const keys = new Browser(this.#options)
      .open(`/realms/${realm}/protocol/openid-connect/certs`)
      .then(({ status, body }) => {
        if (status !== 200) throw new Error(`keys: status ${status}`);
        return (JSON.parse(body) as { keys: Key[] }).keys;
      });
    keys.catch(() => {
      this.#cached = undefined;
    });
    this.#cached = { until: Date.now() + cacheSeconds * 1000, keys };
    return keys;
  }
}
