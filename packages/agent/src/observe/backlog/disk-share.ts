import { dirname } from 'node:path';
import { diskSpace } from '@shoal/common';
import { defaultLogBytes } from '../../host/config.js';

/** A size limit for `path` that suits a small disk: at most a twentieth of it, unless the default was raised. */
export function withinDiskShare(maxBytes: number, path: string): number {
  const totalBytes = diskSpace(dirname(path))?.totalBytes ?? 0;
  if (maxBytes > defaultLogBytes || totalBytes === 0) return maxBytes;
  return Math.min(maxBytes, Math.max(2 ** 20, Math.floor(totalBytes / 20)));
}
