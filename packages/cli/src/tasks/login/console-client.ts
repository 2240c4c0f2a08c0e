import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { errorStatus, jsonObject, messageOf, ShoalError, type ShoalErrorJson } from '@shoal/common';

/** A console, and how its certificate is verified. */
export interface ConsoleServer {
  readonly url: URL;
  readonly tls: Pick<RequestOptions, 'ca' | 'checkServerIdentity'>;
}

/** Limit for one request, ms. */
export const requestTimeoutMs = 15_000;
const maxResponseLength = 64 * 1024;
/** What to do if the console doesn't answer. */
export const reachHint =
  "Use the address that opens the console in your browser. By default it listens only on the controller's host: ssh -L 9897:127.0.0.1:9897 HOST, then shoal login http://127.0.0.1:9897";

/**
 * The console's origin in what a person typed. A host alone means `https://HOST:9897`.
 * @throws ShoalError `invalid_input`
 */
export function consoleUrl(text: string): URL {
  const full = text.includes('://') ? text : `https://${text}${/:\d+$|\//.test(text) ? '' : ':9897'}`;
  const url = URL.parse(full);
  if (url !== null && /^https?:/i.test(full)) return new URL(url.origin);
  throw new ShoalError(
    'argument-invalid',
    `Expected the console's address, such as https://shoal.example.com:9897, found ${JSON.stringify(text)}`,
  );
}

async function exchange({ url, tls }: ConsoleServer, path: string, body: object) {
  const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(new URL(path, url), {
    ...tls,
    method: 'POST',
    agent: false,
    headers: { 'content-type': 'application/json', 'x-shoal-csrf': '1' },
    signal: AbortSignal.timeout(requestTimeoutMs),
  });
  // Later errors also end the response.
  request.on('error', () => undefined).end(JSON.stringify(body));
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) {
    text += chunk;
    if (text.length > maxResponseLength) break;
  }
  return { status: response.statusCode ?? 0, text };
}

function objectIn(text: string): { readonly error?: ShoalErrorJson } {
  return jsonObject(text) ?? {};
}

/**
 * Sends a step of the login. Redirects aren't followed. `field`: one that the response must have.
 * @throws ShoalError of the controller; `unavailable` if it can't be reached; `not_found` for other servers
 */
export async function post<T>(
  server: ConsoleServer,
  step: 'start' | 'finish',
  body: object,
  field: keyof T,
): Promise<T> {
  const { origin } = server.url;
  const unreachable = (why: string) =>
    new ShoalError('server-unreachable', `Can't reach ${origin}: ${why}`, { hint: reachHint });
  const { status, text } = await exchange(server, `/api/v1/cli-login/${step}`, body).catch((thrown) => {
    throw unreachable(thrown.name === 'AbortError' ? 'no answer in time' : messageOf(thrown) || thrown.code);
  });
  const answer = objectIn(text);
  if (status === 200 && field in answer) return answer as T;
  const isUnknownRoute = status === 404 && step === 'start';
  if (answer.error && answer.error.code in errorStatus && !isUnknownRoute)
    throw ShoalError.fromJson(answer.error);
  if (status >= 500 || status === 429) throw unreachable(`HTTP ${status}`);
  throw new ShoalError('console-not-found', `${origin} doesn't offer Shoal's login (HTTP ${status})`, {
    hint: 'Use the address that opens the console in your browser.',
  });
}
