import { type FileHandle, open, statfs } from 'node:fs/promises';
import { diskSpace, keptFreeBytes, messageOf, ShoalError } from '@shoal/common';

const mebibyte = 1024 * 1024;
/** Left for the controller's own writes. */
const reserveBytes = 8 * mebibyte;

/** @throws ShoalError `controller-disk-full` unless `bytes` fit on the directory's disk */
export function checkSpace(directory: string, bytes: number, purpose: string): void {
  const needed = bytes + reserveBytes;
  requireFree(directory, needed, diskSpace(directory)?.freeBytes ?? needed, purpose);
}

/** Like `checkSpace`, for work that nobody asked for: it must not even leave the disk nearly full. */
export function checkSpare(directory: string, bytes: number, purpose: string): void {
  const space = diskSpace(directory);
  if (space !== undefined) requireFree(directory, bytes + keptFreeBytes(space), space.freeBytes, purpose);
}

/** Passes on the parts of a file for as long as they leave `checkSpare`'s reserve free. */
export async function* whileSpare(
  directory: string,
  parts: AsyncIterable<Uint8Array>,
  purpose: string,
): AsyncGenerator<Uint8Array> {
  // Not `diskSpace`: a network file system that hangs must not block the event loop.
  const { blocks, bavail, bsize } = await statfs(directory);
  const space = { totalBytes: blocks * bsize, freeBytes: bavail * bsize };
  let needed = keptFreeBytes(space);
  for await (const part of parts) {
    needed += part.length;
    if (blocks > 0) requireFree(directory, needed, space.freeBytes, purpose);
    yield part;
  }
}

function requireFree(directory: string, needed: number, free: number, purpose: string): void {
  if (free >= needed) return;
  throw new ShoalError(
    'controller-disk-full',
    `Not enough space in ${directory} to ${purpose}: ${Math.ceil(needed / mebibyte)} MiB needed, ${Math.floor(free / mebibyte)} MiB free`,
    { hint: 'Free some space on that disk. Nothing was changed.' },
  );
}

/** @throws ShoalError `file-not-found`, `file-unreadable` */
export async function openToRead(path: string): Promise<FileHandle> {
  try {
    return await open(path);
  } catch (cause) {
    throw (cause as NodeJS.ErrnoException).code === 'ENOENT'
      ? new ShoalError('file-not-found', `${path} doesn't exist`, { cause })
      : new ShoalError('file-unreadable', `${path} can't be read: ${messageOf(cause)}`, { cause });
  }
}
