import { accessSync, closeSync, constants, openSync, statfsSync } from 'node:fs';

/** The space of a file system, in bytes. */
export interface DiskSpace {
  readonly totalBytes: number;
  /** As `df` shows it, without the reserve for root; 0 if no more files can be created. */
  readonly freeBytes: number;
}

/** With less free space, a disk counts as full. The controller keeps the rest for its state. */
export const diskFullBytes: number = 16 * 1024 * 1024;
/** A disk with this much free space isn't nearly full, however large it is. */
const plentyBytes = 1024 * 1024 * 1024;
/** ext4 reports up to this many blocks as free that not even root can use. */
const internalBlocks = 4096;

function fileSystemOf(path: string) {
  try {
    const found = statfsSync(path);
    return found.blocks === 0 ? undefined : found;
  } catch {
    return undefined;
  }
}

/** The space of the file system that holds `path`; undefined if it is unknown. */
export function diskSpace(path: string): DiskSpace | undefined {
  const found = fileSystemOf(path);
  if (found === undefined) return undefined;
  const { blocks, bavail, bsize, files, ffree } = found;
  return { totalBytes: blocks * bsize, freeBytes: files > 0 && ffree === 0 ? 0 : bavail * bsize };
}

/**
 * Whether the file system of `path` is read-only. Nothing is written. Prefer a file to a directory: after an error,
 * ext4 may refuse to open files for writing, although it is still mounted as writable.
 */
export function isReadOnly(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    closeSync(openSync(path, 'r+'));
    return false;
  } catch (thrown) {
    return (thrown as NodeJS.ErrnoException).code === 'EROFS';
  }
}

/** Judges a disk. `low`: less than a tenth and less than 1 GiB are free. */
export function diskLevel({ totalBytes, freeBytes }: DiskSpace): 'ok' | 'low' | 'full' {
  if (freeBytes < diskFullBytes) return 'full';
  return freeBytes < lowBytes(totalBytes) ? 'low' : 'ok';
}

function lowBytes(totalBytes: number): number {
  return Math.min(totalBytes / 10, plentyBytes);
}

/** The least free space with which a disk is neither `low` nor `full`. */
export function keptFreeBytes({ totalBytes }: DiskSpace): number {
  return Math.ceil(Math.max(diskFullBytes, lowBytes(totalBytes)));
}

/** How many bytes can be written below `path` before its disk is `low` or `full`; infinite if that is unknown. */
export function spareBytes(path: string): number {
  const space = diskSpace(path);
  if (space === undefined) return Number.POSITIVE_INFINITY;
  return Math.max(0, space.freeBytes - keptFreeBytes(space));
}

/** Throws ENOSPC, like a write, if this process can't write that many more bytes below `path`. */
export function requireSpace(path: string, bytes: number): void {
  const found = fileSystemOf(path);
  if (found === undefined) return;
  const forRoot = process.geteuid?.() === 0 ? found.bfree - internalBlocks : 0;
  if (Math.max(found.bavail, forRoot) * found.bsize < bytes) {
    throw Object.assign(new Error(`no space left on the disk of ${path}`), { code: 'ENOSPC' });
  }
}

/** Whether a full disk or quota caused this error. */
export function isDiskFull(thrown: unknown): boolean {
  const { code, reason } = (thrown ?? {}) as { code?: unknown; reason?: unknown };
  return (
    code === 'ENOSPC' ||
    code === 'EDQUOT' ||
    reason === 'disk-full' ||
    reason === 'controller-disk-full' ||
    reason === 'etcd-full'
  );
}

/** For `catch`, after a write that can be left out: throws every other error again. */
export function ignoreDiskFull(thrown: unknown): undefined {
  if (!isDiskFull(thrown)) throw thrown;
}
