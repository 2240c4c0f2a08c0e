import { messageOf, type ProxySettings } from '@shoal/common';
import { retryAfterMs } from '@shoal/common/export';
import { readSecretFile } from '../../base/config/secret-file.js';
import { OutgoingError } from '../../base/outgoing/outgoing-error.js';
import { send } from '../../base/outgoing/send.js';

const timeoutMs = 15_000;
const longestAnswer = 65_536;

/** How the requests of one attempt are sent. */
export interface Route {
  readonly proxy?: ProxySettings | undefined;
  readonly signal: AbortSignal;
}

interface ProviderRequest {
  readonly method: 'GET' | 'PATCH' | 'POST';
  readonly body?: object | undefined;
  /** Contains a bearer token. It is read each time, so a new token needs no restart. */
  readonly tokenFile: string | undefined;
}

export interface ProviderAnswer {
  readonly status: number;
  /** From `Retry-After`; 0 without it. */
  readonly waitMs: number;
  /** The start of the body, without the token. */
  readonly text: string;
}

/** Sends JSON, and follows no redirect. Rejects without an answer; the message has no secrets. */
export async function request(
  url: string,
  { method, body, tokenFile }: ProviderRequest,
  { proxy, signal }: Route,
): Promise<ProviderAnswer> {
  const token = tokenFile === undefined ? undefined : await readSecretFile(tokenFile);
  const answer = await send(url, {
    method,
    headers: {
      'content-type': 'application/json',
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    },
    body: body && JSON.stringify(body),
    proxy,
    variables: 'like-fetch',
    timeoutMs,
    maxBytes: longestAnswer,
    mayCut: true,
    signal,
  }).catch((thrown: unknown) => {
    if (thrown instanceof OutgoingError && thrown.failure === 'timeout') throw thrown;
    throw new Error(`the request failed: ${messageOf(thrown)}`);
  });
  const waitMs = retryAfterMs(answer.headers['retry-after'], Date.now());
  return { status: answer.status, waitMs, text: answer.redact(answer.body.toString()) };
}
