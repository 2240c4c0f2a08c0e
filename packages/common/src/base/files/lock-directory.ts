import { randomBytes } from 'node:crypto';
import {
  link,
  lstat,
  mkdir,
  readFile,
  readlink,
  rename,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ShoalError } from '../errors/shoal-error.js';
import { jsonObject } from '../text/json-object.js';
import { isDiskFull } from './disk-space.js';
import { readIfExists } from './read-if-exists.js';
import { diskError } from './write-file-atomic.js';

/*
 * Node has no flock. proper-lockfile judges a lock by its age, so it takes the lock from a process that is only
 * paused.
 */

/** An exclusive lock on a data directory. */
export interface DirectoryLock {
  /** Releases the lock. Can be called twice. */
  release(): Promise<void>;
}

/**
 * The process that holds a lock. Process ids are reused, so `started` (clock ticks since boot, '' if unknown)
 * identifies it.
 */
interface Holder {
  readonly pid: number;
  readonly started: string;
}

/**
 * How long to wait for other processes that take the same lock, and how often to check. Taking it needs about
 * a millisecond.
 */
const maxWaitMs = 2000;
const retryMs = 5;

/**
 * Locks a directory for this process, and creates it if necessary. Its `lock` file names the process. While
 * that process lives, others get `failed_precondition` with its id. The lock of a dead process is taken over.
 */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const path = join(directory, 'lock');
  const own = join(directory, `.lock.${process.pid}.${randomBytes(6).toString('hex')}`);
  const holder: Holder = { pid: process.pid, started: await startOf(process.pid) };
  const text = `${JSON.stringify(holder)}\n`;
  try {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await writeLock(own, text);
    await exclusively(directory, () => take(directory, path, own));
  } catch (thrown) {
    throw diskError(thrown, path);
  } finally {
    await rm(own, { force: true });
  }
  let held = true;
  return {
    release: async () => {
      if (!held) return;
      held = false;
      if ((await readLock(path)) === text) await rm(path, { force: true });
    },
  };
}

/** The live process that holds a directory's lock; undefined if there is none. */
export async function lockHolder(directory: string): Promise<number | undefined> {
  const path = join(directory, 'lock');
  const text = await readLock(path);
  const holder = text === undefined ? undefined : parseHolder(text);
  return holder !== undefined && (await isAlive(holder, path)) ? holder.pid : undefined;
}

/** On a full disk, the text is stored as the target of a symbolic link, which needs no block. */
async function writeLock(path: string, text: string): Promise<void> {
  try {
    await writeFile(path, text, { mode: 0o600 });
  } catch (thrown) {
    if (!isDiskFull(thrown)) throw thrown;
    await rm(path, { force: true });
    await symlink(text, path);
  }
}

async function readLock(path: string): Promise<string | undefined> {
  return (await readIfExists(path)) ?? (await readlink(path).catch(() => undefined));
}

/** Moves the complete file `own` to the lock's name, so that no reader sees a partial lock. */
async function take(directory: string, path: string, own: string): Promise<void> {
  if (await tryLink(own, path)) return;
  const pid = await lockHolder(directory);
  if (pid !== undefined) throw inUse(directory, pid);
  await rename(own, path);
}

/**
 * Runs `work` while no other process does so for this directory. Otherwise, two processes could replace the
 * same stale lock. The kernel frees an abstract socket (unix(7)) when its process ends, however that ends.
 * Any user can bind its name, so the wait is limited.
 */
async function exclusively(directory: string, work: () => Promise<void>): Promise<void> {
  const { dev, ino } = await stat(directory);
  const name = `\0shoal-lock-${dev}-${ino}`;
  const deadline = performance.now() + maxWaitMs;
  let mutex = await bind(name);
  while (mutex === undefined && performance.now() < deadline) {
    await delay(retryMs);
    mutex = await bind(name);
  }
  try {
    await work();
  } finally {
    mutex?.close();
  }
}

function bind(name: string): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(undefined));
    server.listen(name, () => resolve(server));
  });
}

async function tryLink(from: string, to: string): Promise<boolean> {
  try {
    await link(from, to);
    return true;
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw thrown;
  }
}

function parseHolder(text: string): Holder | undefined {
  // If a power failure left the lock empty or incomplete, its process is gone.
  const { pid, started } = jsonObject(text) ?? {};
  return Number.isInteger(pid) ? { pid: Number(pid), started: String(started ?? '') } : undefined;
}

async function isAlive(holder: Holder, path: string): Promise<boolean> {
  try {
    process.kill(holder.pid, 0);
  } catch (thrown) {
    const { code } = thrown as NodeJS.ErrnoException;
    if (code === 'ESRCH') return false;
    // The lock is from a process of our user, but a process of another user now has its id, for example after
    // a power failure. Services can't see the start time of that process.
    if (code === 'EPERM' && (await isOurs(path))) return false;
  }
  const started = await startOf(holder.pid);
  return holder.started === '' || started === '' || started === holder.started;
}

async function isOurs(path: string): Promise<boolean> {
  const found = await lstat(path).catch(() => undefined);
  return found !== undefined && found.uid === process.geteuid?.();
}

/**
 * The start time of a process, in clock ticks since boot: field 22 of /proc/PID/stat (proc(5)). The name in
 * field 2 can contain any character.
 */
async function startOf(pid: number): Promise<string> {
  try {
    const line = await readFile(`/proc/${pid}/stat`, 'utf8');
    return line.slice(line.lastIndexOf(')') + 2).split(' ')[19] ?? '';
  } catch {
    return '';
  }
}

function inUse(directory: string, pid: number): ShoalError {
  return new ShoalError('data-directory-in-use', `data directory ${directory} is in use by process ${pid}`, {
    hint: 'Stop that process, or use another data directory.',
  });
}
