import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { NamedValue } from '@shoal/common';
import type { Answer } from '@shoal/common/export';
import { readSecretFile } from '../../../base/config/secret-file.js';
import { readTlsFiles } from '../../../base/config/tls-files.js';
import { basicLogin } from '../../../base/outgoing/basic-login.js';
import { send } from '../../../base/outgoing/send.js';
import type { ExportSettings } from '../settings.js';

/** A request to a destination. */
export interface Post {
  /** Appended to the path of the destination's address. */
  readonly path?: string;
  readonly query?: Readonly<Record<string, string>>;
  /** Without `content-encoding`, the body is compressed with gzip. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array | string;
  readonly signal: AbortSignal;
  /** For the whole request. Default: 30 s. */
  readonly timeoutMs?: number;
}

/** Longer answers are cut. The longest normal one has an error for each item of a bulk request. */
const longestAnswer = 8 * 1024 * 1024;

async function secretHeaders(
  settings: ExportSettings,
): Promise<{ headers: Record<string, string>; secrets: NamedValue[] }> {
  const { headerFiles = {}, tokenFile, apiKeyFile, user = '', passwordFile } = settings;
  const secrets: NamedValue[] = [];
  const read = async (file: string): Promise<string> => {
    const secret = await readSecretFile(file);
    secrets.push({ name: 'login', value: secret });
    return secret;
  };
  const headers: Record<string, string> = {};
  for (const [name, file] of Object.entries(headerFiles)) headers[name] = await read(file);
  if (tokenFile !== undefined) headers['authorization'] = `Bearer ${await read(tokenFile)}`;
  if (apiKeyFile !== undefined) headers['authorization'] = `ApiKey ${await read(apiKeyFile)}`;
  if (passwordFile !== undefined) headers['authorization'] = basicLogin(user, await read(passwordFile));
  return { headers, secrets };
}

function addressOf({ url: base }: ExportSettings, { path, query = {} }: Post): URL {
  const url = new URL(base);
  if (path !== undefined) url.pathname = url.pathname.replace(/\/*$/, path);
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
  return url;
}

/** Sends a request, and follows no redirect. Rejects without an answer. Files are read each time. */
export async function post(settings: ExportSettings, what: Post): Promise<Answer> {
  const { signal, timeoutMs } = what;
  const { headers: secret, secrets } = await secretHeaders(settings);
  const body =
    'content-encoding' in what.headers ? what.body : await promisify(gzip)(what.body, { level: 1 });
  const answer = await send(addressOf(settings, what), {
    method: 'POST',
    headers: { ...settings.headers, ...secret, 'content-encoding': 'gzip', ...what.headers },
    body,
    proxy: settings.proxy,
    variables: 'like-https',
    trust: await readTlsFiles(settings),
    keepAlive: true,
    timeoutMs,
    maxBytes: longestAnswer,
    mayCut: true,
    secrets,
    signal,
  });
  return { ...answer, retryAfter: answer.headers['retry-after'] };
}
