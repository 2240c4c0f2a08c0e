import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { version } from '@shoal/common';
import { readSecretFile } from '../../alerts/delivery/secret-file.js';
import type { ExportSettings } from '../../config/export-settings.js';
import { readTlsFiles } from '../../config/tls-files.js';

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

/** A server's answer. */
export interface Answer {
  readonly status: number;
  readonly retryAfter: string | undefined;
  readonly body: Buffer;
  /** Removes the request's secrets from a text. Servers can repeat them in errors. */
  readonly redact: (text: string) => string;
}

/** Longer answers are cut. The longest normal one has an error for each item of a bulk request. */
const longestAnswer = 8 * 1024 * 1024;

async function secretHeaders(
  settings: ExportSettings,
): Promise<{ headers: Record<string, string>; secrets: string[] }> {
  const { headerFiles = {}, tokenFile, apiKeyFile, user, passwordFile } = settings;
  const secrets: string[] = [];
  const read = async (file: string): Promise<string> => {
    const secret = await readSecretFile(file);
    secrets.push(secret);
    return secret;
  };
  const headers: Record<string, string> = {};
  for (const [name, file] of Object.entries(headerFiles)) headers[name] = await read(file);
  if (tokenFile !== undefined) headers['authorization'] = `Bearer ${await read(tokenFile)}`;
  if (apiKeyFile !== undefined) headers['authorization'] = `ApiKey ${await read(apiKeyFile)}`;
  if (passwordFile !== undefined) {
    const login = Buffer.from(`${user}:${await read(passwordFile)}`).toString('base64');
    secrets.unshift(login);
    headers['authorization'] = `Basic ${login}`;
  }
  return { headers, secrets };
}

async function readBody(response: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes >= longestAnswer) break;
  }
  return Buffer.concat(chunks);
}

function addressOf({ url: base }: ExportSettings, { path, query = {} }: Post): URL {
  const url = new URL(base);
  if (path !== undefined) url.pathname = url.pathname.replace(/\/*$/, path);
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
  return url;
}

/** Sends a request, and follows no redirect. Rejects without an answer. Files are read each time. */
export async function post(settings: ExportSettings, what: Post): Promise<Answer> {
  const { signal, timeoutMs = 30_000 } = what;
  const url = addressOf(settings, what);
  const { headers: secret, secrets } = await secretHeaders(settings);
  const body =
    'content-encoding' in what.headers ? what.body : await promisify(gzip)(what.body, { level: 1 });
  const own = { 'content-encoding': 'gzip', ...what.headers, 'content-length': Buffer.byteLength(body) };
  const headers = { 'user-agent': `shoal/${version}`, ...settings.headers, ...secret, ...own };
  const options = { method: 'POST', headers, signal, ...(await readTlsFiles(settings)) };
  const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, options);
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise<Answer>((resolve, reject) => {
      timer = setTimeout(
        () => request.destroy(new Error(`no answer within ${timeoutMs / 1000} s`)),
        timeoutMs,
      );
      const redact = (text: string): string =>
        secrets.reduce((rest, one) => rest.replaceAll(one, '***'), text);
      request.on('error', reject).on('response', (response) => {
        const head = {
          status: response.statusCode ?? 0,
          retryAfter: response.headers['retry-after'],
          redact,
        };
        readBody(response).then((answer) => resolve({ ...head, body: answer }), reject);
      });
      request.end(body);
    });
  } finally {
    clearTimeout(timer);
    // A server can answer before it has read the body, and then never read it.
    if (!request.writableFinished) request.destroy();
  }
}
