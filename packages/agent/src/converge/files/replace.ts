import { link, lutimes, readFile, readlink, rename, rm, symlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { coded, sha256, syncDirectory, writeFileAtomic } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { statOf } from './disk.js';
import { writeStaged } from './write-staged.js';

/** How a file or link was replaced, to restore it. */
export interface Replacement {
  readonly path: string;
  /** Where the new one is created before it is moved into place. */
  readonly staged: string;
  /** Where the old one is kept until the attempt ends; null if there was none. */
  readonly backup: string | null;
  /** Permissions of the old file, if the backup is a copy. */
  readonly copied?: { readonly mode: number; readonly uid: number; readonly gid: number };
}

/** Path for a replacement, in the same directory, so that the final rename can't fail for lack of space. */
export function stagedPath(path: string): string {
  return join(dirname(path), `.shoal-staged.${basename(path)}`);
}

/**
 * Backs up what is at `path`, as a hard link if possible: that needs no space, and restoring it is one
 * rename. Otherwise it is copied to `directory`.
 */
export async function prepareReplacement(path: string, directory: string): Promise<Replacement> {
  const staged = stagedPath(path);
  const stat = await statOf(path);
  if (stat === undefined) return { path, staged, backup: null };
  const backup = join(dirname(path), `.shoal-backup.${basename(path)}`);
  try {
    // Left by an attempt that was interrupted before its journal entry; the file itself is still the old one.
    await rm(backup, { force: true });
    await link(path, backup);
    return { path, staged, backup };
  } catch {
    // Hard links aren't possible here (file system, or another owner), so use a copy.
    const copy = join(directory, `backup-${sha256(path).slice(0, 16)}`);
    await rm(copy, { force: true });
    if (stat.isSymbolicLink()) await symlink(await readlink(path), copy);
    else await writeFileAtomic(copy, await readFile(path), { mode: 0o600 });
    const { mode, uid, gid } = stat;
    return { path, staged, backup: copy, copied: { mode: mode & 0o7777, uid, gid } };
  }
}

/** Restores the earlier state. Safe to repeat, and if nothing was replaced yet. */
export async function undoReplacement({ path, staged, backup, copied }: Replacement): Promise<string> {
  await rm(staged, { force: true });
  if (backup === null) {
    await rm(path, { force: true });
    return `${path} removed`;
  }
  const kept = await statOf(backup);
  if (kept === undefined) return `${path} was already restored`;
  if (copied === undefined) {
    await restoreBackup(backup, path);
  } else if (kept.isSymbolicLink()) {
    await symlink(await readlink(backup), staged);
    await rename(staged, path);
  } else {
    const { mode, ...owner } = copied;
    await writeStaged(staged, await readFile(backup), { mode, owner });
    await rename(staged, path);
    await syncDirectory(dirname(path));
  }
  return `${path} restored`;
}

/** The new one stays: deletes what only an undo would have needed. */
export async function forgetReplacement({ staged, backup }: Replacement): Promise<void> {
  if (backup !== null) await rm(backup, { force: true });
  await rm(staged, { force: true });
}

/** Throws if the parent directory doesn't exist. */
export async function needDirectory(path: string): Promise<void> {
  const directory = dirname(path);
  if ((await statOf(directory)) !== undefined) return;
  throw new StepError(coded('directory-missing', { directory }));
}

async function restoreBackup(backup: string, path: string): Promise<void> {
  const [old, present] = [await statOf(backup), await statOf(path)];
  if (old?.ino === present?.ino) {
    // Both names are the same file, which was never replaced. rename(2) would do nothing and leave both.
    await rm(backup, { force: true });
    return;
  }
  // systemd keeps using the replaced unit file unless this one is newer. The clock alone isn't enough for that: it has
  // only whole milliseconds, and may have been set back.
  const newer = new Date(Math.max(Date.now(), Math.ceil(present?.mtimeMs ?? 0) + 1));
  await lutimes(backup, newer, newer);
  await rename(backup, path);
  await syncDirectory(dirname(path));
}
