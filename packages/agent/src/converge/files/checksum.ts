import type { BigIntStats } from 'node:fs';
import { stat } from 'node:fs/promises';
import { fileSha256 } from '@shoal/common';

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
  const sha256 = await fileSha256(path, signal);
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
