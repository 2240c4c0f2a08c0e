import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { messageOf, type ProxySettings, plainText, ShoalError } from '@shoal/common';
import { S3mini } from 's3mini';
import { readSecretFile } from '../../base/config/secret-file.js';
import { asResponse, collect as collectAnswer, stream } from '../../base/outgoing/send.js';
import type { Bytes } from './archive.js';
import type { Destination } from './destination.js';
import type { S3Settings } from './settings.js';

const retryDelaysMs = [250, 1000, 4000];
const largestMebibytes = 512;

/** A backup is sent in one request: servers differ in multipart uploads, and unfinished ones stay behind. */
async function collect(bytes: Bytes): Promise<{ body: Buffer; md5: string }> {
  const hash = createHash('md5');
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of bytes) {
    parts.push(part);
    hash.update(part);
    size += part.length;
    if (size > largestMebibytes * 1024 * 1024) {
      throw new ShoalError('file-too-large', `Backups to S3 can have at most ${largestMebibytes} MiB`, {
        hint: 'Use backup.folder, or lower retention.audit and retention.events.',
      });
    }
  }
  return { body: Buffer.concat(parts), md5: hash.digest('base64') };
}

/** Repeats requests after network errors and overload. Each may be silent for five minutes. */
function retryingFetch(proxy: ProxySettings | undefined, signal: AbortSignal | undefined): typeof fetch {
  return async (url, { method = 'GET', headers, body } = {}) => {
    const send = async () => {
      const answer = await stream(String(url), {
        method,
        headers: Object.fromEntries(new Headers(headers)),
        body: Buffer.isBuffer(body) ? body : undefined,
        proxy,
        variables: 'like-fetch',
        timeoutMs: 300_000,
        isTransfer: true,
        maxBytes: largestMebibytes * 1024 * 1024,
        signal,
      });
      // The library reads no other answer to its end.
      return asResponse(method === 'GET' && answer.status === 200 ? answer : await collectAnswer(answer));
    };
    for (const ms of retryDelaysMs) {
      const response = await send().catch(() => undefined);
      if (response !== undefined && response.status < 500 && response.status !== 429) return response;
      await delay(ms, undefined, { signal });
    }
    return send();
  };
}

function explain(thrown: unknown, label: string): ShoalError {
  if (ShoalError.is(thrown)) return thrown;
  const { status, body = '', cause } = thrown as { status?: number; body?: string; cause?: unknown };
  if (status === undefined) {
    const detail = messageOf(cause ?? thrown).slice(0, 300);
    return new ShoalError('backup-storage-unavailable', `The request to ${label} failed: ${detail}`, {
      hint: 'Check backup.s3.url and the network.',
    });
  }
  const [, code = ''] = /<Code>(\w{1,64})</.exec(body) ?? [];
  const [, detail] = /<Message>([^<]+)</.exec(body) ?? [];
  const message =
    `${label} answered ${status} ${code}`.trim() + (detail ? `: ${plainText(detail, 300)}` : '');
  return status >= 500 || status === 429
    ? new ShoalError('backup-storage-unavailable', message)
    : new ShoalError('backup-storage-refused', message, {
        hint: 'Check url, region and keys in backup.s3. The bucket must exist, and the key must be allowed to list, put, get and delete.',
      });
}

/** Backups in S3-compatible storage. The secret key is read for each use, so it can be replaced any time. */
export function s3Destination(
  settings: S3Settings,
  proxy?: ProxySettings,
  signal?: AbortSignal,
): Destination {
  const { url, accessKeyId, secretKeyFile, region = 'us-east-1' } = settings;
  const prefix = `${settings.prefix ?? ''}/`.replace(/\/+/g, '/').replace(/^\//, '');
  const label = `${url.replace(/\/$/, '')}/${prefix}`.slice(0, -1);
  const use = async <T>(work: (bucket: S3mini) => Promise<T>): Promise<T> => {
    try {
      const secretAccessKey = await readSecretFile(secretKeyFile);
      return await work(
        new S3mini({
          endpoint: url,
          region,
          accessKeyId,
          secretAccessKey,
          fetch: retryingFetch(proxy, signal),
        }),
      );
    } catch (thrown) {
      throw explain(thrown, label);
    }
  };
  return {
    label,
    isLocal: async () => false,
    async write(name, bytes) {
      const { body, md5 } = await collect(bytes);
      // AWS requires a checksum for buckets with Object Lock. More servers know this one than x-amz-checksum-*.
      const headers: Record<string, string> = { 'content-md5': md5 };
      await use((bucket) => bucket.putObject(`${prefix}${name}`, body, undefined, undefined, headers));
    },
    async *read(name) {
      const response = await use((bucket) => bucket.getObjectResponse(`${prefix}${name}`));
      if (!response?.body) throw new ShoalError('file-not-found', `${label}/${name} doesn't exist`);
      yield* response.body;
    },
    async list() {
      const objects = await use((bucket) => bucket.listObjects('/', `${prefix}shoal-`));
      if (objects === null) throw explain({ status: 404 }, label);
      return objects.map(({ Key, Size }) => ({ name: Key.slice(prefix.length), bytes: Size }));
    },
    async remove(name) {
      await use((bucket) => bucket.deleteObject(`${prefix}${name}`));
    },
  };
}
