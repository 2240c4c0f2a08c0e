import { readSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { isMainThread } from 'node:worker_threads';
import { ignoreMissing } from '@shoal/common/log-threads';

/** Opens a file for reading; undefined if it doesn't exist. */
export function openIfExists(path: string): Promise<FileHandle | undefined> {
  return open(path, 'r').catch(ignoreMissing);
}

/** Reads a part of a file; less if the file ends before. */
export async function readPart(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const buffer = Buffer.allocUnsafe(length);
  // Other threads have nothing else to do meanwhile, and needn't wait behind the journals' writes.
  const bytesRead = isMainThread
    ? (await file.read(buffer, 0, length, position)).bytesRead
    : readSync(file.fd, buffer, 0, length, position);
  return buffer.subarray(0, bytesRead);
}
