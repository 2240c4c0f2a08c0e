import { createHash } from 'node:crypto';
import type { BigIntStats } from 'node:fs';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';

/** Identifies the state of a file with a known checksum. */
interface Known {
  readonly identity: string;
  readonly sha256: string;
}

const mostKnown = 200;
/** A file that changed this recently may change again with the same timestamp, in milliseconds. */
const settledMs = 2000;
const known = new Map<string, Known>();

/** SHA-256 of a file in hex. Unchanged files aren't read again, because large ones are checked often. */
export async function checksumOf(path: string, signal?: AbortSignal): Promise<string> {
  const before = await stat(path, { bigint: true });
  const identity = identityOf(before);
  const found = known.get(path);
  if (found?.identity === identity) return found.sha256;
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path, { signal })) hash.update(chunk as Buffer);
  const sha256 = hash.digest('hex');
  known.delete(path);
  if (Date.now() - Number(before.ctimeMs) > settledMs) {
    known.set(path, { identity, sha256 });
    for (const oldest of known.keys()) {
      if (known.size <= mostKnown) break;
      known.delete(oldest);
    }
  }
  return sha256;
}

function identityOf({ dev, ino, size, mtimeNs, ctimeNs }: BigIntStats): string {
  return [dev, ino, size, mtimeNs, ctimeNs].join(':');
}
