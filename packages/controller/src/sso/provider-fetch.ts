import { setMaxListeners } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { messageOf, ShoalError } from '@shoal/common';

const maxBytes = 1024 * 1024;

interface Outgoing {
  readonly method: string;
  readonly headers: Headers | Record<string, string>;
  readonly body?: unknown;
}

/** The part of `fetch` that the OpenID libraries use. */
export type ProviderFetch = (url: string, request: Outgoing) => Promise<Response>;

export interface ProviderFetchOptions {
  /** Trusted certificates as PEM. Undefined: those of Node.js. */
  readonly ca: string | undefined;
  /** Whether addresses without TLS are allowed. */
  readonly isPlain: boolean;
  /** For a whole request, including its answer. */
  readonly timeoutMs: number;
  /** Prevents new requests, and cancels those that only read. */
  readonly stopping: AbortSignal;
}

/**
 * A `fetch` with its own CA, which that of Node.js can't have. It follows no redirects, and throws
 * `sso-unavailable` if the provider is down, slow or overloaded, or answers with more than 1 MiB.
 */
export function createProviderFetch({
  ca,
  isPlain,
  timeoutMs,
  stopping,
}: ProviderFetchOptions): ProviderFetch {
  setMaxListeners(0, stopping);
  return async (url, { method, headers, body }) => {
    const request = new AbortController();
    const { signal } = request;
    const cancel = () => request.abort();
    const timer = setTimeout(cancel, timeoutMs);
    if (method === 'GET') stopping.addEventListener('abort', cancel);
    const send = isPlain && url.startsWith('http:') ? httpRequest : httpsRequest;
    // A new connection each time: a request that meets a closed one can't be repeated, as tokens work once.
    const options = { method, headers: Object.fromEntries(new Headers(headers)), ca, signal, agent: false };
    try {
      stopping.throwIfAborted();
      const answer = await new Promise<IncomingMessage>((resolve, reject) => {
        send(url, options, resolve).on('error', reject).end(body?.toString());
      });
      return await responseOf(answer);
    } catch (thrown) {
      const why = signal.aborted ? `no answer within ${timeoutMs / 1000} s` : failureOf(thrown);
      throw new ShoalError('sso-unavailable', `${new URL(url).origin}: ${why}`);
    } finally {
      clearTimeout(timer);
      stopping.removeEventListener('abort', cancel);
    }
  };
}

async function responseOf(answer: IncomingMessage): Promise<Response> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of answer as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > maxBytes) throw new Error('the answer is larger than 1 MiB');
    chunks.push(chunk);
  }
  const { statusCode: status = 500 } = answer;
  if (status >= 500 || status === 429) throw new Error(`the server answered ${status}`);
  const headers = Object.entries(answer.headers).map(([name, value]): [string, string] => [name, `${value}`]);
  return new Response(size === 0 ? null : Buffer.concat(chunks), { status, headers });
}

function failureOf(thrown: unknown): string {
  const { code = '' } = thrown as NodeJS.ErrnoException;
  // With several addresses, the error has only a code.
  const message = messageOf(thrown) || code;
  return /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY)/.test(code) ? `${message}; check sso.caFile` : message;
}
