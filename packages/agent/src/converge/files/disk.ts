import type { Stats } from 'node:fs';
import { lstat, rmdir } from 'node:fs/promises';
import { networkMounts } from '../../host/network-mounts.js';

/** State of a path without following links; undefined if it doesn't exist. Throws a StepError if its mount hangs. */
export async function statOf(path: string): Promise<Stats | undefined> {
  await networkMounts.require([path]);
  try {
    return await lstat(path);
  } catch (thrown) {
    const code = (thrown as NodeJS.ErrnoException).code;
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    throw thrown;
  }
}

/** Removes a directory if it exists and is empty. */
export async function removeIfEmpty(path: string): Promise<void> {
  await networkMounts.require([path]);
  try {
    await rmdir(path);
  } catch (thrown) {
    const code = (thrown as NodeJS.ErrnoException).code ?? '';
    if (!['ENOENT', 'ENOTEMPTY', 'EEXIST'].includes(code)) throw thrown;
  }
}
