import { mkdir, stat } from 'node:fs/promises';

/**
 * If this process is root's, runs `work` as the owner of the data directory: files get the right owner, and root
 * follows no links that this user planted. Afterwards the process is root's again, unless `forGood` is set.
 */
export async function asDataOwner<T>(
  dataDir: string,
  work: () => Promise<T>,
  { forGood }: { forGood?: boolean } = {},
): Promise<T> {
  await mkdir(dataDir, { recursive: true, mode: 0o700 });
  const { uid, gid } = await stat(dataDir);
  if (process.geteuid?.() !== 0 || uid === 0) return work();
  process.setgroups?.([gid]);
  if (forGood) {
    process.setgid?.(gid);
    process.setuid?.(uid);
    return work();
  }
  process.setegid?.(gid);
  process.seteuid?.(uid);
  try {
    return await work();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(0);
  }
}

/** Whether the system refused access to a file. */
export function isNotPermitted(thrown: unknown): boolean {
  return ['EACCES', 'EPERM', 'EROFS'].includes((thrown as NodeJS.ErrnoException).code ?? '');
}
