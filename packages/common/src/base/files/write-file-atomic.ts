import { randomBytes } from 'node:crypto';
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { ShoalError } from '../errors/shoal-error.js';

/* The package write-file-atomic doesn't sync the folder, so its new name can be lost in a power failure. */

/** Options of `writeFileAtomic`. */
export interface WriteFileOptions {
  /** Permissions of the new file, independent of the umask. Default: 0o600. */
  readonly mode?: number;
  /**
   * Owner and group of the new file; -1 keeps those of this process, as in chown(2). They are set before the
   * file gets its name.
   */
  readonly owner?: { readonly uid: number; readonly gid: number };
  /** Opens the temporary file; for tests that simulate disk errors. */
  readonly open?: (path: string, flags: string, mode: number) => Promise<FileHandle>;
}

/**
 * Replaces a file atomically: after a crash or power failure, it has either the old or the new content. A
 * temporary file in the same directory is written, synced and renamed, and then the directory is synced. On
 * failure, the old file is unchanged and the temporary one is removed. A full disk is `resource_exhausted`;
 * other errors are thrown unchanged.
 */
export async function writeFileAtomic(
  path: string,
  data: string | Uint8Array | AsyncIterable<Uint8Array>,
  options: WriteFileOptions = {},
): Promise<void> {
  const mode = options.mode ?? 0o600;
  const directory = dirname(path);
  const temporary = join(directory, `.${basename(path)}.${randomBytes(6).toString('hex')}.tmp`);
  try {
    const file = await (options.open ?? open)(temporary, 'wx', mode);
    try {
      const { uid = -1, gid = -1 } = options.owner ?? {};
      // Must come before chmod, because chown(2) can clear set-id bits.
      if (uid !== -1 || gid !== -1) await file.chown(uid, gid);
      await file.chmod(mode);
      const parts = typeof data === 'string' || data instanceof Uint8Array ? [data] : data;
      for await (const part of parts) await file.writeFile(part);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
    await syncDirectory(directory);
  } catch (thrown) {
    await rm(temporary, { force: true });
    throw diskError(thrown, path);
  }
}

/** Makes directory entries durable. Otherwise, a power failure can undo a rename. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/**
 * Converts a full disk or quota to `resource_exhausted`; returns other errors unchanged. Use it for every
 * write of state.
 */
export function diskError(thrown: unknown, path: string): unknown {
  const code = (thrown as NodeJS.ErrnoException | null)?.code;
  if (code !== 'ENOSPC' && code !== 'EDQUOT') return thrown;
  const what = code === 'ENOSPC' ? 'no space left on the disk' : 'disk quota exceeded';
  return new ShoalError('disk-full', `can't write ${path}: ${what}`, {
    hint: `Free up space on the file system of ${dirname(path)}. The previous content is unchanged.`,
    cause: thrown,
  });
}
