import { messageOf, ShoalError } from '@shoal/common';
import { readSecretFile } from './secret-file.js';

interface PostOptions {
  /** Contains a bearer token. */
  readonly tokenFile?: string | undefined;
  /** `user:password`, as base64. */
  readonly basicLogin?: string | undefined;
  readonly signal: AbortSignal;
}

/**
 * Posts JSON.
 *
 * @throws ShoalError if the server can't be reached or doesn't accept it. The message contains neither the
 * address nor the token.
 */
export async function postJson(
  url: string,
  body: unknown,
  { tokenFile, basicLogin, signal }: PostOptions,
): Promise<void> {
  const token = tokenFile === undefined ? undefined : await readSecretFile(tokenFile);
  const response = await fetch(url, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      ...(basicLogin === undefined ? {} : { authorization: `Basic ${basicLogin}` }),
    },
    body: JSON.stringify(body),
    // A redirected request would lose its body, or take the token elsewhere.
    redirect: 'manual',
    signal,
  }).catch((thrown: unknown) => {
    throw new ShoalError('alert-not-sent', failureOf(thrown));
  });
  // The content doesn't matter, and may be endless.
  await response.body?.cancel().catch(() => undefined);
  if (!response.ok) throw new ShoalError('alert-not-sent', `the server answered ${response.status}`);
}

/** `fetch` hides the reason in the cause. */
export function failureOf(thrown: unknown): string {
  const { cause } = thrown as { readonly cause?: unknown };
  return messageOf(cause ?? thrown);
}
