import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import type { FoundLayer } from './find-images.js';
import { magic, peek } from './open-archive.js';

/**
 * Resolves with a layer's size without compression; undefined if it doesn't match its digest. A layer with
 * zstd is verified and counted as it is.
 */
export async function verifyLayer(layer: FoundLayer): Promise<number | undefined> {
  const { head, all } = await peek(layer.read());
  const starts = (hex: string) => head.toString('hex').startsWith(hex);
  const hash = createHash('sha256');
  let size = 0;
  const count = async (parts: AsyncIterable<Buffer>) => {
    for await (const part of parts) {
      hash.update(part);
      size += part.length;
    }
  };
  try {
    await (starts(magic.gzip) ? pipeline(all, createGunzip({ chunkSize: 256 * 1024 }), count) : count(all));
  } catch (thrown) {
    if (String((thrown as NodeJS.ErrnoException).code).startsWith('Z_')) return undefined;
    throw thrown;
  }
  return `sha256:${hash.digest('hex')}` === (starts(magic.zstd) ? layer.digest : layer.diffId)
    ? size
    : undefined;
}
