import { get as getHttp, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import { get as getHttps } from 'node:https';
import { coded, egressOptions } from '@shoal/common';
import { proxyFor } from '../../host/node-proxy.js';
import { StepError } from '../../host/step-error.js';
import { type FailureCause, isTransient } from './transient.js';

/** The request failed, but a retry may succeed. */
export class RetryableHttpError extends Error {
  /** The cause may last longer than a few retries. */
  readonly transient: boolean;

  constructor(message: string, cause: FailureCause, options?: ErrorOptions) {
    super(message, options);
    this.transient = isTransient(cause);
  }

  /** The same error with a further sentence. */
  and(sentence: string, transient = false): RetryableHttpError {
    return new RetryableHttpError(`${this.message}. ${sentence}`, { timedOut: this.transient || transient });
  }

  /** Creates the error for a failed connection, with a URL that is safe to show. */
  static of(url: string, thrown: unknown, note = ''): RetryableHttpError {
    const { code, message } = thrown as NodeJS.ErrnoException;
    // Without a code, it is a timeout or an incomplete response.
    const cause = code === undefined ? { timedOut: true } : { code };
    return new RetryableHttpError(`${shownUrl(url)}: ${code ?? message}${note}`, cause, { cause: thrown });
  }
}

const mostRedirects = 5;
/** Longest time without data, in milliseconds. */
const idleMs = 30_000;

/**
 * GET of a file from the byte `from`. Resolves with a response of status 200, or 206 for that part. Follows
 * redirects, but never from https to http. Rejects with Unanswered if a retry may help, otherwise with a
 * StepError. `headers` are dropped once a redirect leaves the URL's origin.
 */
export async function httpGet(
  url: string,
  from: number,
  signal: AbortSignal,
  headers: OutgoingHttpHeaders = {},
): Promise<IncomingMessage> {
  let at = new URL(url);
  let sent = headers;
  for (let redirects = 0; redirects <= mostRedirects; redirects++) {
    const response = await once(at, from, signal, sent);
    const status = response.statusCode ?? 0;
    if (status === 200 || (status === 206 && startsAt(response, from))) return response;
    response.destroy();
    const { location } = response.headers;
    if (status >= 300 && status < 400 && location !== undefined) {
      at = redirected(at, location);
      if (at.origin !== new URL(url).origin) sent = {};
    } else if (status === 416 || status === 206) {
      // The part on disk isn't the beginning of the present file.
      if (from === 0) throw new StepError(coded('download-refused', { url: shownUrl(url), status }));
      return httpGet(url, 0, signal, headers);
    } else if (status === 429 || status >= 500) {
      throw new RetryableHttpError(`${shownUrl(url)} answered ${status}`, { status });
    } else {
      throw new StepError(coded('download-refused', { url: shownUrl(url), status }));
    }
  }
  throw new StepError(coded('redirect-loop', { url: shownUrl(url), limit: mostRedirects }));
}

/** The URL without parts that may be secret: user, password and query. */
export function shownUrl(url: string | URL): string {
  const { protocol, host, pathname } = new URL(url);
  return `${protocol}//${host}${pathname}`;
}

async function once(
  url: URL,
  from: number,
  signal: AbortSignal,
  extra: OutgoingHttpHeaders,
): Promise<IncomingMessage> {
  const get = url.protocol === 'https:' ? getHttps : getHttp;
  const headers = {
    'user-agent': 'shoal',
    ...extra,
    'accept-encoding': 'identity',
    ...(from === 0 ? {} : { range: `bytes=${from}-` }),
  };
  const proxy = proxyFor(url);
  const through = proxy ? ` (through the proxy ${new URL(proxy).host})` : '';
  const way = await egressOptions(url, proxy, signal);
  return new Promise((resolve, reject) => {
    const request = get(url, { ...way, headers, signal, timeout: idleMs }, (response) => {
      const status = response.statusCode ?? 0;
      const mayBeRefusal = [401, 403, 407].includes(status) || status >= 500;
      if (!proxy || !mayBeRefusal) return resolve(response);
      response.destroy();
      reject(new RetryableHttpError(`${shownUrl(url)} answered ${status}${through}`, { status }));
    });
    request.on('timeout', () => request.destroy(new Error(`no data received for ${idleMs / 1000} s`)));
    request.on('error', (error) => reject(RetryableHttpError.of(url.href, error, through)));
  });
}

function startsAt(response: IncomingMessage, from: number): boolean {
  return response.headers['content-range']?.startsWith(`bytes ${from}-`) === true;
}

function redirected(at: URL, location: string): URL {
  const next = URL.parse(location, at.href) ?? undefined;
  if (next === undefined) throw new StepError(coded('redirect-invalid', { url: shownUrl(at) }));
  const same = next.protocol === at.protocol;
  if (same || (at.protocol === 'http:' && next.protocol === 'https:')) return next;
  throw new StepError(coded('redirect-refused', { url: shownUrl(at), from: at.protocol, to: next.protocol }));
}
