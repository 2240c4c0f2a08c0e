import { createReadStream } from 'node:fs';

/** Small, so that other messages on the connection don't wait for long. */
const partBytes = 256 * 1024;

/** A file from `start`, in parts for sending. */
export function readParts(path: string, start: number): AsyncIterable<Buffer> {
  return createReadStream(path, { start, highWaterMark: partBytes });
}

/** Reads one part, and closes the file. Empty at its end. */
export async function firstPart(parts: AsyncIterable<Buffer>): Promise<Buffer> {
  for await (const part of parts) return part;
  return Buffer.alloc(0);
}
