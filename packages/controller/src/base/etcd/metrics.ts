import { get as getHttp, type IncomingMessage } from 'node:http';
import { get as getHttps } from 'node:https';
import { text } from 'node:stream/consumers';
import type { Credentials } from './credentials.js';

/** What a member's metrics say. Null: unknown. */
export interface MemberMetrics {
  readonly leader: boolean;
  readonly version: string | null;
  readonly sizeBytes: number | null;
  /** etcd 3.4 reports it nowhere else. */
  readonly quotaBytes: number | null;
}

/** Reads a member's metrics, which need no user. Never rejects. */
export async function readMetrics(
  url: string,
  { ca, cert, key }: Credentials,
  timeoutMs: number,
): Promise<MemberMetrics> {
  const get = url.startsWith('https:') ? getHttps : getHttp;
  const options = { ca, cert, key, agent: false, signal: AbortSignal.timeout(timeoutMs) };
  const page = await new Promise<IncomingMessage>((resolve, reject) => {
    get(new URL('/metrics', url), options, resolve).on('error', reject);
  })
    .then(text)
    .catch(() => '');
  const value = (name: string) => Number(new RegExp(`^etcd_${name} (\\S+)$`, 'm').exec(page)?.[1]) || null;
  return {
    leader: value('server_is_leader') === 1,
    version: /^etcd_server_version\{server_version="([^"]+)"/m.exec(page)?.[1] ?? null,
    sizeBytes: value('mvcc_db_total_size_in_bytes'),
    quotaBytes: value('server_quota_backend_bytes'),
  };
}
