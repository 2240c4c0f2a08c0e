import { jsonObject, messageOf, type ProxySettings, ShoalError } from '@shoal/common';
import { OutgoingError } from '../../base/outgoing/outgoing-error.js';
import { asResponse, send } from '../../base/outgoing/send.js';
import { RateLimited, UnclearRefusal } from './provider-error.js';

interface Outgoing {
  readonly method: string;
  readonly headers: Headers | Record<string, string>;
  readonly body?: unknown;
}

/** The part of `fetch` that the OpenID libraries use. */
export type ProviderFetch = (url: string, request: Outgoing) => Promise<Response>;

export interface ProviderFetchOptions {
  /** Trusted certificates as PEM. Undefined: those of the host. */
  readonly ca: string | undefined;
  /** Trusted in addition. */
  readonly extraCa?: string | undefined;
  readonly proxy: ProxySettings | undefined;
  /** Whether addresses without TLS are allowed. */
  readonly isPlain: boolean;
  /** For a whole request, including its answer. */
  readonly timeoutMs: number;
  /** Prevents new requests, and cancels those that only read. */
  readonly stopping: AbortSignal;
}

/**
 * A `fetch` for the OpenID libraries. It follows no redirects, and throws
 * `sso-unavailable` if the provider is down, slow or overloaded, or answers with more than 1 MiB.
 */
export function createProviderFetch({
  ca,
  extraCa,
  proxy,
  isPlain,
  timeoutMs,
  stopping,
}: ProviderFetchOptions): ProviderFetch {
  return async (url, { method, headers, body }) => {
    try {
      stopping.throwIfAborted();
      if (!isPlain && !url.startsWith('https:')) throw new Error("it doesn't use HTTPS");
      // Without keepAlive: a request that meets a closed connection can't be repeated, as tokens work once.
      const answer = await send(url, {
        method,
        headers: Object.fromEntries(new Headers(headers)),
        body: body?.toString(),
        proxy,
        variables: 'never',
        trust: { ca, extraCa },
        timeoutMs,
        signal: method === 'GET' ? stopping : undefined,
      });
      const isRefusal = () =>
        method === 'POST' && jsonObject(answer.body.toString())?.['error'] === 'invalid_request';
      if (answer.status === 500 && isRefusal()) throw new UnclearRefusal(answer.url.origin);
      if (answer.status === 429) throw new RateLimited(new URL(url).origin);
      if (answer.status >= 500) throw new Error(`the server answered ${answer.status}`);
      return asResponse(answer);
    } catch (thrown) {
      if (thrown instanceof UnclearRefusal || thrown instanceof RateLimited) throw thrown;
      const advice =
        thrown instanceof OutgoingError && thrown.failure === 'untrusted' ? '; check sso.caFile' : '';
      throw new ShoalError('sso-unavailable', `${new URL(url).origin}: ${messageOf(thrown)}${advice}`);
    }
  };
}
