import { get as getHttp, type IncomingMessage } from 'node:http';
import { get as getHttps } from 'node:https';
import { text } from 'node:stream/consumers';
import type { Credentials } from './credentials.js';

/** A member's space quota in bytes, or null. etcd 3.4 reports it only in its metrics. */
export async function readQuota(
  url: string,
  { ca, cert, key }: Credentials,
  timeoutMs: number,
): Promise<number | null> {
  const get = url.startsWith('https:') ? getHttps : getHttp;
  const options = { ca, cert, key, agent: false, signal: AbortSignal.timeout(timeoutMs) };
  try {
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      get(new URL('/metrics', url), options, resolve).on('error', reject);
    });
    const bytes = Number(/^etcd_server_quota_backend_bytes (\S+)$/m.exec(await text(answer))?.[1]);
    return bytes > 0 ? bytes : null;
  } catch {
    return null;
  }
}
