import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { createSecureContext, type SecureContext } from 'node:tls';
import { messageOf, plainText, type RegistryAccess, version, wayOut } from '@shoal/common';
import { isTemporary, retryAfterMs } from '../export/destinations/refusal.js';
import { avoidLocal, isLocal } from './local-addresses.js';
import { RegistryError } from './registry-error.js';

export interface RegistryRequest {
  readonly method: 'GET' | 'HEAD';
  readonly url: URL;
  readonly accept: string;
  /** Only sent to the origin of `url`. */
  readonly authorization?: string | undefined;
}

export interface RegistryAnswer {
  /** The address that answered, after redirects. */
  readonly url: URL;
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** What the requests for one image have in common. */
export interface Connection {
  /** The registry's host, without its port. */
  readonly hostname: string;
  readonly access: RegistryAccess;
  /** The pause before each retry. */
  readonly pausesMs: readonly number[];
  readonly signal: AbortSignal;
}

/** The size of manifests that the distribution spec asks clients to support. */
const largestAnswer = 4 * 1024 * 1024;
const mostRedirects = 5;
/** If `Retry-After` asks for more, there is no retry. */
const longestPauseMs = 5000;
const mostContexts = 4;
const contexts = new Map<string, SecureContext>();

/**
 * Sends a request, follows redirects, and retries after 429, 5xx and broken connections.
 * @throws RegistryError without an answer; any error once the signal has aborted
 */
export async function send(request: RegistryRequest, connection: Connection): Promise<RegistryAnswer> {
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

  constructor(url: URL, thrown: unknown) {
    const { code = '' } = thrown as NodeJS.ErrnoException;
    super('unavailable', `The controller can't connect to ${url.host}: ${causeOf(code, thrown)}.`);
    this.isBroken = ['ECONNRESET', 'EPIPE', 'EAI_AGAIN'].includes(code);
  }
}

function causeOf(code: string, thrown: unknown): string {
  const message = plainText(messageOf(thrown));
  if (/wrong version number|packet length too long/.test(message))
    return "it doesn't use TLS. To allow plain HTTP, set `insecure` for the registry";
  if (/SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY)/.test(code))
    return `${message}. Set \`ca\` for the registry to the certificate of its authority`;
  return message;
}

async function follow(request: RegistryRequest, connection: Connection): Promise<RegistryAnswer> {
  let { url, authorization } = request;
  for (let redirects = 0; redirects <= mostRedirects; redirects += 1) {
    const answer = await sendOnce({ ...request, url, authorization }, connection);
    const { location } = answer.headers;
    if (![301, 302, 303, 307, 308].includes(answer.status) || location === undefined) return answer;
    if (URL.parse(location, url.href) === null)
      throw new RegistryError('unavailable', `${url.host} redirects to an invalid URL.`);
    url = new URL(location, url);
    if (url.origin !== request.url.origin) authorization = undefined;
  }
  throw new RegistryError('unavailable', `${request.url.host} redirects more than ${mostRedirects} times.`);
}

async function sendOnce(
  { method, url, accept, authorization }: RegistryRequest,
  { hostname, access, signal }: Connection,
): Promise<RegistryAnswer> {
  const isPlain = url.protocol === 'http:' && access.insecure === true;
  if (url.protocol !== 'https:' && !isPlain) {
    const message = `The registry refers to ${plainText(url.host)} without HTTPS. To allow plain HTTP, set \`insecure\` for the registry.`;
    throw new RegistryError('unavailable', message);
  }
  // Otherwise a registry could name a local service as its token server, and would be sent that service's token.
  const guard = url.hostname === hostname || isLocal(hostname) ? {} : avoidLocal(url.hostname);
  try {
    const { ca = [], ...way } = await wayOut(url);
    const request = (isPlain ? httpRequest : httpsRequest)(url, {
      ...guard,
      ...way,
      method,
      signal,
      ...(!access.insecure && {
        secureContext: contextFor(access.ca === undefined ? ca : [...ca, access.ca]),
      }),
      rejectUnauthorized: access.insecure !== true,
      headers: { 'user-agent': `shoal/${version}`, accept, ...(authorization && { authorization }) },
    });
    // Errors after the headers also end the body, and are reported from there.
    request.on('error', () => undefined).end();
    // A request that waits for a proxy doesn't react to its own signal.
    const [response] = (await once(request, 'response', { signal })) as [IncomingMessage];
    const body = await readBody(response, url);
    return { url, status: response.statusCode ?? 0, headers: response.headers, body };
  } catch (thrown) {
    signal.throwIfAborted();
    throw thrown instanceof RegistryError ? thrown : new ConnectionError(url, thrown);
  }
}

/** Parsing a host's authorities blocks the controller for tens of milliseconds, so the result is kept. */
function contextFor(ca: string[]): SecureContext {
  const key = createHash('sha256').update(ca.join('\0')).digest('hex');
  const context = contexts.get(key) ?? createSecureContext({ ca });
  if (!contexts.has(key) && contexts.size >= mostContexts) contexts.clear();
  contexts.set(key, context);
  return context;
}

async function readBody(response: IncomingMessage, { host }: URL): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > largestAnswer) throw new RegistryError('unavailable', `${host} sent more than 4 MiB.`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
