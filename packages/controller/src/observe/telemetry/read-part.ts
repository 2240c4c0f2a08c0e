import { type FileHandle, open } from 'node:fs/promises';
import { ignoreMissing } from '@shoal/common/log-threads';

/** Opens a file for reading; undefined if it doesn't exist. */
export function openIfExists(path: string): Promise<FileHandle | undefined> {
  return open(path, 'r').catch(ignoreMissing);
}

/** Reads a part of a file; less if the file ends before. */
export async function readPart(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, position);
  return buffer.subarray(0, bytesRead);
}
