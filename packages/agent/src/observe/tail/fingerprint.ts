import type { FileHandle } from 'node:fs/promises';
import { sha256 } from '@shoal/common';
import type { Position } from '../spool/entry.js';

/** How many bytes a digest covers at most. */
export const fingerprintBytes = 256;

/** Position in a file, with what is needed to recognize the file: inodes are reused, and change in a copy. */
export type FilePosition = {
  /** Inode. */
  i: number;
  /** Offset after the last complete line. */
  o: number;
  /** Length and digest of the first bytes. */
  n: number;
  h: string;
  /** When the file was created, and a digest of the bytes before `o`. Only the last line of a read has them. */
  b?: number;
  t?: string;
};

/** Converts a position from the spool; undefined if it isn't one of a file. */
export function asFilePosition(position: Position): FilePosition | undefined {
  const { i, o, n, h, b, t } = position as Partial<FilePosition>;
  const sound =
    typeof i === 'number' && typeof o === 'number' && typeof n === 'number' && typeof h === 'string';
  if (!sound) return undefined;
  return typeof b === 'number' && typeof t === 'string' ? { i, o, n, h, b, t } : { i, o, n, h };
}

/** Whether a position was taken in this very file, and not in a copy or an earlier owner of the inode. */
export function isInodeOf(
  { i, b }: FilePosition,
  file: { readonly ino: number; readonly birthtimeMs: number },
): boolean {
  return i === file.ino && (b === undefined || b === Math.floor(file.birthtimeMs));
}

/** The bytes that a digest covers, up to the offset `end`. Fewer if the file is shorter. */
export async function bytesBefore(file: FileHandle, end: number): Promise<Buffer> {
  const buffer = Buffer.alloc(Math.min(end, fingerprintBytes));
  const { bytesRead } = await file.read(buffer, 0, buffer.length, end - buffer.length);
  return buffer.subarray(0, bytesRead);
}

/** A short hash. */
export function digest(bytes: Buffer): string {
  return sha256(bytes).slice(0, 16);
}

/** A test whether a position is from a file that begins with `head`. */
export function beginningTest(head: Buffer): (position: Pick<FilePosition, 'n' | 'h'>) => boolean {
  const digests: string[] = [];
  return ({ n, h }) => {
    digests[n] ??= digest(head.subarray(0, n));
    return n === 0 || digests[n] === h;
  };
}

/** The key for a new file's position. The inode may be taken, because a restored file keeps its earlier key. */
export function freeKey(prefix: string, inode: number, taken: readonly string[]): string {
  let key = `${prefix}${inode}`;
  while (taken.includes(key)) key += '+';
  return key;
}
