import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { createRedactor, type NamedValue, type OtlpTarget, version } from '@shoal/common';
import { connectionTo } from '@shoal/common/connection';
import type { OtlpTransport } from '@shoal/common/otlp';
import { proxyFor } from '../../host/node-proxy.js';

const timeoutMs = 30_000;
/** Longer answers are cut. */
const longestAnswer = 64 * 1024;

/** The value of a secret; undefined if this node doesn't have it. */
type Reveal = (name: string) => string | undefined;

/** Sends requests directly to the collector. It follows no redirect, which could take the secrets elsewhere. */
export function otlpTransport(target: OtlpTarget, reveal: Reveal): OtlpTransport {
  return async ({ path, headers, body, signal }) => {
    const url = new URL(target.url);
    url.pathname = url.pathname.replace(/(\/v1\/logs)?\/*$/, path);
    const own = headersOf(target, reveal);
    const compressed = await promisify(gzip)(body, { level: 1 });
    const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, {
      ...(await connectionTo(
        url,
        proxyFor(url) ?? '',
        { trust: { ca: target.ca }, keepAlive: true },
        signal,
      )),
      method: 'POST',
      headers: { 'user-agent': `shoal/${version}`, ...own.headers, ...headers, 'content-encoding': 'gzip' },
      signal,
    });
    const timer = setTimeout(
      () => request.destroy(new Error(`no answer within ${timeoutMs / 1000} s`)),
      timeoutMs,
    );
    try {
      // Errors after the headers also end the answer's body, and are reported from there.
      request.on('error', () => undefined).end(compressed);
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      return {
        status: response.statusCode ?? 0,
        retryAfter: response.headers['retry-after'],
        body: await readStart(response),
        redact: (text) => createRedactor(own.secrets).text(text),
      };
    } finally {
      clearTimeout(timer);
      if (!request.writableFinished) request.destroy();
    }
  };
}

function headersOf(
  target: OtlpTarget,
  reveal: Reveal,
): { headers: Record<string, string>; secrets: NamedValue[] } {
  const secrets: NamedValue[] = [];
  const read = (name: string): string => {
    const value = reveal(name)?.trim();
    if (value === undefined) throw new Error(`this node doesn't have the secret "${name}"`);
    if (/[^ -~]/.test(value)) throw new Error(`the secret "${name}" must be one line of ASCII text`);
    // A server may quote credentials without their scheme.
    secrets.push({ name, value }, { name, value: value.replace(/^\S+ /, '') });
    return value;
  };
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(target.headers ?? {}))
    headers[name] = typeof value === 'string' ? value : read(value.secret);
  if (target.token !== undefined) headers['authorization'] = `Bearer ${read(target.token.secret)}`;
  return { headers, secrets };
}

async function readStart(response: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes >= longestAnswer) break;
  }
  return Buffer.concat(chunks);
}
