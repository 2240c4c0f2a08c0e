import { messageOf, type ProxySettings, ShoalError } from '@shoal/common';
import { readSecretFile, type SecretSource } from '../config/secret-file.js';
import { basicLogin } from './basic-login.js';
import { send } from './send.js';

interface PostOptions {
  /** Contains a bearer token. */
  readonly tokenFile?: SecretSource | undefined;
  readonly login?: { readonly user: string; readonly passwordFile: SecretSource } | undefined;
  readonly proxy: ProxySettings | undefined;
  readonly signal: AbortSignal;
  /** Default: 30 s. */
  readonly timeoutMs?: number;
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
  { tokenFile, login, ...rest }: PostOptions,
): Promise<void> {
  const basic = login && basicLogin(login.user, await readSecretFile(login.passwordFile));
  const token = tokenFile === undefined ? undefined : await readSecretFile(tokenFile);
  const { status } = await send(url, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      ...(basic === undefined ? {} : { authorization: basic }),
    },
    body: JSON.stringify(body),
    ...rest,
    variables: 'like-fetch',
    // The content doesn't matter, and may be endless.
    maxBytes: 0,
    mayCut: true,
  }).catch((thrown: unknown) => {
    throw new ShoalError('alert-not-sent', messageOf(thrown));
  });
  if (status >= 300) throw new ShoalError('alert-not-sent', `the server answered ${status}`);
}
