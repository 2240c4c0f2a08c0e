import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { diskSpace, isReadOnly, listed } from '@shoal/common';
import { type Check, failed, ok, problem, skipped } from './check.js';
import { judgeDisk } from './judge.js';

/** Checks space, mode and owner of a data directory. */
export async function checkDataDirectory(directory: string): Promise<Check[]> {
  if (isReadOnly(directory))
    return [
      problem('disk', `${directory} is on a read-only file system`, 'Look for disk errors: journalctl -k'),
    ];
  try {
    return [judgeDisk(directory, diskSpace(directory)), await checkOwnership(directory)];
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'ENOENT')
      return [skipped('disk', `${directory} will be created at the first start`)];
    return [failed('permissions', thrown, 'Set dataDir to a directory')];
  }
}

async function checkOwnership(directory: string): Promise<Check> {
  const { mode, uid, gid } = await stat(directory);
  const inStore = await readdir(join(directory, 'store')).catch(() => []);
  const foreign: string[] = [];
  for (const name of [...(await readdir(directory)), ...inStore.map((file) => join('store', file))]) {
    const found = await stat(join(directory, name)).catch(() => undefined);
    if (found !== undefined && found.uid !== uid && name !== 'lost+found') foreign.push(name);
  }
  if (foreign.length > 0 && uid !== 0) {
    const text = `Files in ${directory} belong to another user: ${listed(foreign, 3)}`;
    return problem('permissions', text, `Run: chown -R ${uid}:${gid} ${directory}`);
  }
  if ((mode & 0o077) === 0) return ok('permissions', `Only its owner can open ${directory}`);
  return problem(
    'permissions',
    `Other users can open ${directory}, which holds keys`,
    `Run: chmod 700 ${directory}`,
  );
}

/** Finds files with secrets that every user can read or change. Missing files are ignored. */
export async function checkSecretFiles(files: readonly string[]): Promise<Check[]> {
  const checks: Check[] = [];
  for (const file of files) {
    const mode = (await stat(file).catch(() => undefined))?.mode ?? 0;
    if ((mode & 0o006) !== 0)
      checks.push(
        problem('permissions', `Every user can open ${file}, which holds a secret`, `Run: chmod o= ${file}`),
      );
  }
  return checks;
}
