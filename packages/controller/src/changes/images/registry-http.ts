import { setTimeout as delay } from 'node:timers/promises';
import { messageOf, type ProxySettings, plainText, type RegistryAccess } from '@shoal/common';
import { isTemporary, retryAfterMs } from '@shoal/common/export';
import { OutgoingError } from '../../base/outgoing/outgoing-error.js';
import { type Answer, send as sendOutgoing } from '../../base/outgoing/send.js';
import { avoidLocal, isLocal } from './local-addresses.js';
import { RegistryError } from './registry-error.js';

export interface RegistryRequest {
  readonly method: 'GET' | 'HEAD';
  readonly url: URL;
  readonly accept: string;
  /** Only sent to the origin of `url`. */
  readonly authorization?: string | undefined;
}

/** What the requests for one image have in common. */
export interface Connection {
  /** The registry's host, without its port. */
  readonly hostname: string;
  readonly access: RegistryAccess;
  readonly proxy?: ProxySettings | undefined;
  /** The pause before each retry. */
  readonly pausesMs: readonly number[];
  readonly signal: AbortSignal;
}

/** The size of manifests that the distribution spec asks clients to support. */
const largestAnswer = 4 * 1024 * 1024;
const mostRedirects = 5;
/** If `Retry-After` asks for more, there is no retry. */
const longestPauseMs = 5000;

/**
 * Sends a request, follows redirects, and retries after 429, 5xx and broken connections.
 * @throws RegistryError without an answer; any error once the signal has aborted
 */
export async function send(request: RegistryRequest, connection: Connection): Promise<Answer> {
  for (const pauseMs of connection.pausesMs) {
    const answer = await follow(request, connection).catch((thrown: unknown) => {
      if (!(thrown instanceof ConnectionError && thrown.isBroken)) throw thrown;
    });
    const askedMs = retryAfterMs(answer?.headers['retry-after'], Date.now());
    if (answer !== undefined && (!isTemporary(answer.status) || askedMs > longestPauseMs)) return answer;
    await delay(Math.max(pauseMs, askedMs), undefined, { signal: connection.signal });
  }
  return follow(request, connection);
}

/** A request failed below HTTP. */
export class ConnectionError extends RegistryError {
  /** Whether a retry may help. */
  readonly isBroken: boolean;

  constructor(url: URL, error: OutgoingError) {
    super(
      'unavailable',
      `The controller can't connect to ${url.host}: ${error.message}${advice[error.failure] ?? ''}.`,
    );
    this.isBroken = ['ECONNRESET', 'EPIPE', 'EAI_AGAIN'].includes(error.code);
  }
}

const advice: Partial<Record<OutgoingError['failure'], string>> = {
  'not-tls': '. To allow plain HTTP, set `insecure` for the registry',
  untrusted: '. Set `ca` for the registry to the certificate of its authority',
};

async function follow(
  { method, url: first, accept, authorization }: RegistryRequest,
  { hostname, access, proxy, signal }: Connection,
): Promise<Answer> {
  let last = first;
  const guard = (url: URL) => {
    last = url;
    if (url.protocol !== 'https:' && !(url.protocol === 'http:' && access.insecure)) {
      const message = `The registry refers to ${plainText(url.host)} without HTTPS. To allow plain HTTP, set \`insecure\` for the registry.`;
      throw new OutgoingError('guard', message);
    }
    // Otherwise a registry could name a local service as its token server, and would be sent that service's token.
    return url.hostname === hostname || isLocal(hostname) ? {} : avoidLocal(url.hostname);
  };
  try {
    return await sendOutgoing(first, {
      method,
      headers: { accept, ...(authorization && { authorization }) },
      proxy,
      variables: 'always',
      trust: { extraCa: access.ca, insecure: access.insecure },
      maxBytes: largestAnswer,
      redirects: mostRedirects,
      guard,
      signal,
    });
  } catch (thrown) {
    signal.throwIfAborted();
    if (!(thrown instanceof OutgoingError)) throw new RegistryError('unavailable', `${messageOf(thrown)}.`);
    const { failure, message } = thrown;
    if (failure === 'guard') throw new RegistryError('unavailable', message);
    if (failure === 'redirect') throw new RegistryError('unavailable', `${last.host} ${message}.`);
    if (failure === 'too-large') throw new RegistryError('unavailable', `${last.host} sent more than 4 MiB.`);
    throw new ConnectionError(last, thrown);
  }
}
