import { constants } from 'node:fs';
import { lstat, open, readdir, readFile, rename, stat } from 'node:fs/promises';

/** How the names end that `rotateFile` gives. */
export const ownRotation: RegExp = /-\d{8}-\d{9}$/;

/**
 * Renames a log, and has its program open a new one, as logrotate does. Unlike a hole, that suits all other readers.
 * Resolves with false, and changes nothing, unless the process in `pidFile` has the file open: SIGUSR1 would end another.
 */
export async function rotateFile(path: string, pidFile: string, now: number): Promise<boolean> {
  const pid = Number(await readFile(pidFile, 'utf8').catch(() => ''));
  const file = await lstat(path);
  if (!file.isFile() || !Number.isInteger(pid) || pid <= 1 || !(await hasOpen(pid, file))) return false;
  const stamp = new Date(now)
    .toISOString()
    .replaceAll(/[-:.Z]/g, '')
    .replace('T', '-');
  await rename(path, `${path}-${stamp}`);
  try {
    const next = await open(path, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL, 0o600);
    await Promise.all([next.chown(file.uid, file.gid), next.chmod(file.mode & 0o666)]).finally(() =>
      next.close(),
    );
  } finally {
    process.kill(pid, 'SIGUSR1');
  }
  return true;
}

async function hasOpen(
  pid: number,
  { ino, dev }: { readonly ino: number; readonly dev: number },
): Promise<boolean> {
  for (const fd of await readdir(`/proc/${pid}/fd`).catch(() => [])) {
    const found = await stat(`/proc/${pid}/fd/${fd}`).catch(() => undefined);
    if (found?.ino === ino && found.dev === dev) return true;
  }
  return false;
}
