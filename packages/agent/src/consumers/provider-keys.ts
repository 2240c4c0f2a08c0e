import { once } from 'node:events';
import { get as getHttp, type IncomingMessage } from 'node:http';
import { get as getHttps } from 'node:https';
import { json } from 'node:stream/consumers';
import type { TokenRule } from '@shoal/common';
import { connectionTo } from '@shoal/common/connection';
import { createLocalJWKSet, type JSONWebKeySet, type JWTVerifyGetKey } from 'jose';
import { proxyFor } from '../host/node-proxy.js';

/** Keys are read again after this long, ms. */
const freshMs = 60_000;
/** Tokens with unknown keys can't make it ask more often, ms. */
const pauseMs = 1000;
const timeoutMs = 4000;

/** An OpenID provider's public keys. jose's own `createRemoteJWKSet` would refuse all tokens while the provider is down. */
export class ProviderKeys {
  readonly #rule: TokenRule;
  readonly #clusterCa: () => string;
  #keys: JWTVerifyGetKey | undefined;
  #reading: Promise<void> | undefined;
  #readAt = Number.NEGATIVE_INFINITY;
  /** Why the last attempt to read them failed. Undefined: it didn't. */
  problem: Error | undefined;

  constructor(rule: TokenRule, clusterCa: () => string) {
    this.#rule = rule;
    this.#clusterCa = clusterCa;
  }

  /** Asks the provider at once about a key that it doesn't know, so that a rotation costs no request. */
  readonly find: JWTVerifyGetKey = async (header, token) => {
    if (performance.now() - this.#readAt > freshMs) void this.#refresh();
    const known = await Promise.try(() => this.#keys?.(header, token)).catch(() => undefined);
    if (known !== undefined) return known;
    await this.#refresh();
    if (this.problem !== undefined || this.#keys === undefined) throw this.problem;
    return this.#keys(header, token);
  };

  #refresh(): Promise<void> {
    this.#reading ??= this.#read().finally(() => {
      this.#readAt = performance.now();
      this.#reading = undefined;
    });
    return this.#reading;
  }

  async #read(): Promise<void> {
    await new Promise((resolve) =>
      setTimeout(resolve, Math.max(0, this.#readAt + pauseMs - performance.now())),
    );
    const { issuer, keysUrl } = this.#rule;
    const discovery = `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
    try {
      const url = keysUrl ?? (await this.#get<{ jwks_uri: string }>(discovery)).jwks_uri;
      this.#keys = createLocalJWKSet(await this.#get<JSONWebKeySet>(url));
      this.problem = undefined;
    } catch (cause) {
      this.problem = new Error(`the keys of ${issuer} can't be read: ${(cause as Error).message}`, { cause });
    }
  }

  async #get<T>(address: string): Promise<T> {
    const [url, signal] = [new URL(address), AbortSignal.timeout(timeoutMs)];
    const way = await connectionTo(
      url,
      proxyFor(url) ?? '',
      { trust: { extraCa: this.#clusterCa() } },
      signal,
    );
    const request = (url.protocol === 'https:' ? getHttps : getHttp)(url, { ...way, signal });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    if (response.statusCode === 200) return (await json(response)) as T;
    response.destroy();
    throw new Error(`${address} answered ${response.statusCode}`);
  }
}
