import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { delegateControllers } from './cgroup-controllers.js';
import { pauseSync } from './pause.js';

/**
 * The hierarchies in which systemd needs its own cgroup: the named v1 hierarchy and v2 on a hybrid machine,
 * or only v2.
 */
function hierarchies(): string[] {
  const hybrid = ['/sys/fs/cgroup/systemd', '/sys/fs/cgroup/unified'].filter((path) => existsSync(path));
  return hybrid.length > 0 ? hybrid : ['/sys/fs/cgroup'];
}

/**
 * Creates a cgroup with this name in each hierarchy. Without its own cgroup, the systemd of each host would
 * use the machine's root cgroup, and two hosts would conflict.
 * @param controllers for a host with containers: its cgroups in the other hierarchies
 * @returns the `cgroup.procs` files to which a process writes its pid to join
 */
export function createCgroup(name: string, controllers?: readonly string[]): string[] {
  const directories = [...hierarchies().map((root) => join(root, name)), ...(controllers ?? [])];
  for (const directory of directories) mkdirSync(directory, { recursive: true });
  if (controllers !== undefined) delegateControllers(directories);
  return directories.map((directory) => join(directory, 'cgroup.procs'));
}

/**
 * Kills all processes in the cgroups with this name and below, waits until they end, and removes the cgroups.
 * Never throws. `controllers`: as in `createCgroup`.
 */
export function killCgroup(name: string, controllers: readonly string[] = []): void {
  const roots = [...hierarchies().map((root) => join(root, name)), ...controllers];
  for (let round = 0; round < 200; round++) {
    const pids = roots.flatMap(pidsBelow);
    if (pids.length === 0) break;
    for (const pid of pids) kill(pid);
    for (const root of controllers) thaw(root);
    pauseSync(20);
  }
  for (const root of roots) removeTree(root);
}

/** Stops all processes in the cgroup with this name and below, or (false) lets them continue. */
export function freezeCgroup(name: string, isFrozen: boolean): void {
  writeFileSync(join(hierarchies().at(-1) ?? '', name, 'cgroup.freeze'), isFrozen ? '1' : '0');
}

/** runc freezes containers for a moment, and in v1 a frozen process can't end. */
function thaw(directory: string): void {
  try {
    writeFileSync(join(directory, 'freezer.state'), 'THAWED', { flag: 'r+' });
    for (const child of children(directory)) thaw(child);
  } catch {
    // Another hierarchy.
  }
}

function pidsBelow(directory: string): number[] {
  try {
    const own = readFileSync(join(directory, 'cgroup.procs'), 'utf8').split('\n').filter(Boolean).map(Number);
    return [...own.filter((pid) => pid > 0), ...children(directory).flatMap(pidsBelow)];
  } catch {
    return [];
  }
}

function removeTree(directory: string): void {
  try {
    for (const child of children(directory)) removeTree(child);
    rmdirSync(directory);
  } catch {
    // It doesn't exist, or a process is still ending. The next run cleans up again.
  }
}

function children(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => join(directory, entry.name));
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // Already gone.
  }
}
