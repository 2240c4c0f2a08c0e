import { readdir, readFile, readlink, stat } from 'node:fs/promises';
import { coded } from '@shoal/common';
import { TransientError } from '../../host/step-error.js';
import type { StepContext } from '../context/step-handler.js';

/** The lock files of apt and dpkg. */
const lockFiles = [
  '/var/lib/dpkg/lock-frontend',
  '/var/lib/dpkg/lock',
  '/var/lib/apt/lists/lock',
  '/var/cache/apt/archives/lock',
];
/**
 * How long a step waits, in milliseconds. Then the attempt is rolled back and retried later: a long wait
 * would keep the service drained and the load balancers outdated.
 */
const stepWaitMs = 20_000;
/** Rollbacks wait longer, because they aren't retried. */
export const undoWaitMs = 900_000;
const askEveryMs = 1000;

/** Whoever waits for a package manager. */
export type Waiter = Pick<StepContext, 'clock' | 'signal' | 'output'>;

/**
 * Waits until no other process uses apt, and reports which one does. Rejects with a TransientError if it takes
 * too long.
 */
export function waitForApt(waiter: Waiter, mostWaitMs?: number): Promise<void> {
  return waitForLock('apt', () => lockHolder(lockFiles), waiter, mostWaitMs);
}

/** The same for any package manager. `findHolder` names the process that uses it. */
export async function waitForLock(
  manager: string,
  findHolder: () => Promise<string | undefined>,
  { clock, signal, output }: Waiter,
  mostWaitMs: number = stepWaitMs,
): Promise<void> {
  const deadline = clock.elapsed() + mostWaitMs;
  let reported: string | undefined;
  for (;;) {
    const holder = await findHolder();
    if (holder === undefined) return;
    if (clock.elapsed() >= deadline || signal.aborted) {
      throw new TransientError(coded('package-manager-busy', { manager, holder }));
    }
    if (holder !== reported)
      output(`${manager} is in use by ${holder}; waiting up to ${mostWaitMs / 1000} s`);
    reported = holder;
    await clock.sleep(askEveryMs, signal);
  }
}

/**
 * The process that holds one of the locks, for people; undefined if none. The kernel lists locks by inode
 * (proc_locks(5)).
 */
export async function lockHolder(paths: readonly string[]): Promise<string | undefined> {
  let locks: string;
  try {
    locks = await readFile('/proc/locks', 'utf8');
  } catch {
    return undefined;
  }
  for (const path of paths) {
    const inode = (await stat(path).catch(() => undefined))?.ino;
    for (const [, pid = '', locked] of locks.matchAll(/ WRITE +(-?\d+) \w+:\w+:(\d+) /g)) {
      if (Number(locked) === inode && (await holds(pid, path))) return nameOf(pid);
    }
  }
  return undefined;
}

/**
 * Other file systems may have the same inode number, so check that the process has this file open. If that
 * can't be checked, assume that it has.
 */
async function holds(pid: string, path: string): Promise<boolean> {
  try {
    const directory = `/proc/${pid}/fd`;
    const open = await Promise.all(
      (await readdir(directory)).map((fd) => readlink(`${directory}/${fd}`).catch(() => '')),
    );
    return open.includes(path);
  } catch {
    return true;
  }
}

async function nameOf(pid: string): Promise<string> {
  try {
    return `${(await readFile(`/proc/${pid}/comm`, 'utf8')).trim()} (process ${pid})`;
  } catch {
    return 'another process';
  }
}
