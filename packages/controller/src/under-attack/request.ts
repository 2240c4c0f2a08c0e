import { version } from '@shoal/common';
import { failureOf } from '../alerts/delivery/post-json.js';
import { readSecretFile } from '../alerts/delivery/secret-file.js';
import { retryAfterMs } from '../export/destinations/refusal.js';

const timeoutMs = 15_000;
const longestAnswer = 65_536;

interface ProviderRequest {
  readonly method: 'GET' | 'PATCH' | 'POST';
  readonly body?: object | undefined;
  /** Contains a bearer token. It is read each time, so a new token needs no restart. */
  readonly tokenFile: string | undefined;
  readonly signal: AbortSignal;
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
  { method, body, tokenFile, signal }: ProviderRequest,
): Promise<ProviderAnswer> {
  const token = tokenFile === undefined ? undefined : await readSecretFile(tokenFile);
  const redact = (text: string): string => (token === undefined ? text : text.replaceAll(token, '***'));
  const timeout = AbortSignal.timeout(timeoutMs);
  try {
    const response = await fetch(url, {
      method,
      headers: {
        'content-type': 'application/json',
        'user-agent': `shoal/${version}`,
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      },
      body: body === undefined ? null : JSON.stringify(body),
      redirect: 'manual',
      signal: AbortSignal.any([signal, timeout]),
    });
    const waitMs = retryAfterMs(response.headers.get('retry-after') ?? undefined, Date.now());
    return { status: response.status, waitMs, text: redact(await startOf(response)) };
  } catch (thrown) {
    const why = redact(failureOf(thrown).replaceAll(url, 'its address'));
    throw new Error(
      timeout.aborted ? `no answer within ${timeoutMs / 1000} s` : `the request failed: ${why}`,
    );
  }
}

async function startOf({ body }: Response): Promise<string> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of body ?? []) {
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length >= longestAnswer) break;
  }
  return bytes.toString();
}
