import { once, setMaxListeners } from 'node:events';
import {
  type ClientRequest,
  request as httpRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingHttpHeaders,
} from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { LookupFunction } from 'node:net';
import { Readable } from 'node:stream';
import { createRedactor, type NamedValue, type ProxySettings, ShoalError, version } from '@shoal/common';
import { connectionTo, type Trust } from '@shoal/common/connection';
import { readSecretFile } from '../config/secret-file.js';
import { chooseProxy, type ProxyVariables } from './choose-proxy.js';
import { connectionFailure, OutgoingError, proxyRefusal } from './outgoing-error.js';

/** A request of the controller to another system. */
export interface Outgoing {
  /** Default: GET. */
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string | undefined;
  readonly proxy: ProxySettings | undefined;
  readonly variables: ProxyVariables;
  readonly trust?: Trust;
  /** Lets a direct request use an earlier connection. Only for callers that repeat: it may just have been closed. */
  readonly keepAlive?: boolean;
  /** For the request and its answer. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
  /** For large transfers: the time starts again whenever data moves. */
  readonly isTransfer?: boolean;
  /** For the answer's body. Default: 1 MiB. */
  readonly maxBytes?: number;
  /** A longer body is cut, and isn't an error. */
  readonly mayCut?: boolean;
  /** How many are followed. Default: none; a request would lose its body, or take it elsewhere. */
  readonly redirects?: number;
  /** Is asked for each address, also after a redirect. It, or its lookup, refuses with an `OutgoingError`. */
  readonly guard?: (url: URL) => { readonly lookup?: LookupFunction };
  /** To redact, besides the credentials in `authorization`. */
  readonly secrets?: readonly NamedValue[];
  readonly signal?: AbortSignal | undefined;
}

/** An answer of any status. */
export interface Answer<Body = Buffer> {
  /** The address that answered, after redirects. */
  readonly url: URL;
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Body;
  /** Removes the request's secrets from a text. Servers can repeat them in errors. */
  readonly redact: (text: string) => string;
}

const mebibyte = 1024 * 1024;
const pieceBytes = 65_536;
/** How long a body waits for `100 Continue`, which some servers never send. */
const continueMs = 3000;

/**
 * Sends a request, and reads its answer.
 * @throws OutgoingError; ShoalError if the proxy's password can't be read; the reason of an aborted signal
 */
export async function send(url: URL | string, request: Outgoing): Promise<Answer> {
  return collect(await stream(url, request));
}

/** Reads the body of a streamed answer. */
export async function collect(answer: Answer<AsyncIterable<Buffer>>): Promise<Answer> {
  const chunks: Buffer[] = [];
  for await (const chunk of answer.body) chunks.push(chunk);
  return { ...answer, body: Buffer.concat(chunks) };
}

/** Like `send`, but returns after the headers. The caller must read from the body, which throws alike. */
export async function stream(first: URL | string, request: Outgoing): Promise<Answer<AsyncIterable<Buffer>>> {
  const { redirects = 0, timeoutMs = 30_000 } = request;
  const timeout = new AbortController();
  const expire = () => timeout.abort(new OutgoingError('timeout', `no answer within ${timeoutMs / 1000} s`));
  const timer = setTimeout(expire, timeoutMs);
  const cancel = () => timeout.abort(request.signal?.reason);
  if (request.signal) setMaxListeners(0, request.signal);
  request.signal?.addEventListener('abort', cancel);
  if (request.signal?.aborted) cancel();
  const limits = {
    signal: timeout.signal,
    moved: () => void (request.isTransfer && timer.refresh()),
    end: () => {
      clearTimeout(timer);
      request.signal?.removeEventListener('abort', cancel);
    },
  };
  try {
    let url = new URL(first);
    let { headers = {} } = request;
    for (let followed = 0; ; followed += 1) {
      const { discard, ...answer } = await exchange(url, { ...request, headers }, limits);
      const { location } = answer.headers;
      if (redirects === 0 || ![301, 302, 303, 307, 308].includes(answer.status) || !location) return answer;
      discard();
      if (followed === redirects)
        throw new OutgoingError('redirect', `redirects more than ${redirects} times`);
      const next = URL.parse(location, url.href);
      if (next === null) throw new OutgoingError('redirect', 'redirects to an invalid URL');
      const { authorization: _, ...anonymous } = headers;
      if (next.origin !== url.origin) headers = anonymous;
      url = next;
    }
  } catch (thrown) {
    limits.end();
    throw thrown;
  }
}

interface Limits {
  readonly signal: AbortSignal;
  moved(): void;
  end(): void;
}

/** The proxy for a request, with its login; undefined if it goes directly. Throws like `send`. */
export async function proxyFor(
  url: URL,
  { proxy: settings, variables }: Pick<Outgoing, 'proxy' | 'variables'>,
): Promise<URL | undefined> {
  const address = chooseProxy(url, settings, variables);
  if (address === '') return undefined;
  const proxy = URL.parse(address);
  if (proxy === null) throw new OutgoingError('proxy', "the proxy in the environment isn't a valid address");
  if (settings?.passwordFile === undefined) return proxy;
  proxy.username = encodeURIComponent(settings.user ?? '');
  proxy.password = encodeURIComponent(await readSecretFile(settings.passwordFile));
  return proxy;
}

function redactorOf({ headers, secrets = [] }: Outgoing): (text: string) => string {
  const value = headers?.['authorization']?.replace(/^\S+ /, '');
  return (text) => createRedactor([...secrets, ...(value ? [{ name: 'login', value }] : [])]).text(text);
}

async function write(sent: ClientRequest, { body, isTransfer }: Outgoing, { moved }: Limits): Promise<void> {
  if (!isTransfer || !(body instanceof Uint8Array)) return void sent.end(body);
  if (sent.hasHeader('expect'))
    await once(sent, 'continue', { signal: AbortSignal.timeout(continueMs) }).catch(() => undefined);
  const pieces = Array.from({ length: Math.ceil(body.length / pieceBytes) }, (_, index) =>
    body.subarray(index * pieceBytes, (index + 1) * pieceBytes),
  );
  Readable.from(pieces).pipe(sent.on('drain', moved));
}

function headersOf({ headers, body, isTransfer }: Outgoing, isProxyReading: boolean): OutgoingHttpHeaders {
  const bytes = Buffer.byteLength(body ?? '');
  // A server that refuses a large body closes the connection, and its answer would be lost. Not all proxies can ask.
  const asksFirst = isTransfer && bytes > pieceBytes && !isProxyReading;
  return {
    'user-agent': `shoal/${version}`,
    ...headers,
    ...(body !== undefined && { 'content-length': bytes }),
    ...(asksFirst && { expect: '100-continue' }),
  };
}

async function exchange(url: URL, request: Outgoing, limits: Limits) {
  const { method = 'GET', maxBytes = mebibyte, mayCut } = request;
  const { signal } = limits;
  const guard = request.guard?.(url);
  const proxy = await proxyFor(url, request);
  const redact = redactorOf(request);
  const explain = (thrown: unknown): unknown => {
    if (signal.aborted) return signal.reason;
    const isExplained = thrown instanceof OutgoingError || ShoalError.is(thrown);
    return isExplained ? thrown : connectionFailure(thrown, proxy?.host, redact);
  };
  try {
    const connection = await connectionTo(url, proxy?.href ?? '', request, signal);
    signal.throwIfAborted();
    const isSecure = url.protocol === 'https:';
    const sent = (isSecure ? httpsRequest : httpRequest)(url, {
      ...guard,
      ...connection,
      method,
      headers: headersOf(request, proxy !== undefined && !isSecure),
      signal,
    });
    let tunnel = 200;
    // Plain HTTP needs no tunnel, so its event has no status.
    sent.on('proxyConnect', ({ statusCode = 200 }: { statusCode?: number }) => (tunnel = statusCode));
    // Errors after the headers also end the body, and are reported from there.
    sent.on('error', () => undefined);
    void write(sent, request, limits);
    // A request that waits for a proxy doesn't react to its own signal.
    const [response] = (await once(sent, 'response', { signal })) as [IncomingMessage];
    const { statusCode: status = 0 } = response;
    const discard = () => void sent.destroy();
    if (proxy !== undefined && (tunnel !== 200 || status === 407)) {
      discard();
      throw proxyRefusal(proxy.host, url.host, status);
    }
    async function* read(): AsyncGenerator<Buffer> {
      try {
        let left = maxBytes;
        if (mayCut && left === 0) return;
        for await (const chunk of response as AsyncIterable<Buffer>) {
          limits.moved();
          if (chunk.length > left && !mayCut) throw tooLarge(maxBytes);
          yield chunk.subarray(0, left);
          left -= chunk.length;
          if (mayCut && left <= 0) return;
        }
      } catch (thrown) {
        throw explain(thrown);
      } finally {
        limits.end();
        // A server can answer before it has read the body, and then never read it.
        if (!response.readableEnded || !sent.writableFinished) discard();
      }
    }
    return { url, status, headers: response.headers, body: read(), redact, discard };
  } catch (thrown) {
    throw explain(thrown);
  }
}

function tooLarge(bytes: number): OutgoingError {
  const size = bytes < mebibyte ? `${bytes / 1024} KiB` : `${bytes / mebibyte} MiB`;
  return new OutgoingError('too-large', `the answer is larger than ${size}`);
}

/** An answer in the shape of `fetch`, for libraries. */
export function asResponse({ status, headers, body }: Answer<Buffer | AsyncIterable<Buffer>>): Response {
  const pairs = Object.entries(headers).map(([name, value]): [string, string] => [name, `${value}`]);
  const isEmpty = Buffer.isBuffer(body) && body.length === 0;
  return new Response(isEmpty ? null : (body as ConstructorParameters<typeof Response>[0]), {
    status,
    headers: pairs,
  });
}
