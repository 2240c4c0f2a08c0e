import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { killCgroup } from './cgroup.js';
import { controllerCgroups } from './cgroup-controllers.js';
import { runSync } from './command.js';
import { Volume } from './volume.js';

const registry = '/run/shoal-lab';

/**
 * What a run owns on this machine. It is recorded before anything is created, so that another run can clean
 * it up.
 */
export interface RunRecord {
  /** Eight hexadecimal digits, never used twice. Every name that the run makes begins with `shoal-<id>`. */
  id: string;
  /** The run's process, with its start time in clock ticks, because process ids are reused. */
  pid: number;
  startTime: string;
  /** The directory for disks and consoles. */
  workDir: string;
  /** Names of the hosts. */
  hosts: string[];
  /** Only in a lab with containers: see `controllerCgroups`. */
  controllers?: string[];
}

/** Registers a new run of this process and makes its work directory under `parent`. */
export function registerRun(parent: string, hosts: string[], containers: boolean): RunRecord {
  const id = randomBytes(4).toString('hex');
  const workDir = join(parent, `run-${id}`);
  const record: RunRecord = { id, pid: process.pid, startTime: startTime(process.pid) ?? '', workDir, hosts };
  if (containers) record.controllers = controllerCgroups(runCgroup(record));
  mkdirSync(registry, { recursive: true });
  writeFileSync(join(registry, `${id}.json`), JSON.stringify(record), { mode: 0o600 });
  mkdirSync(workDir, { recursive: true });
  return record;
}

/** The name of one of the run's namespaces, cgroups or machines: `shoal-<id>-<part>`. */
export function ownName(record: RunRecord, part: string): string {
  return `shoal-${record.id}-${part}`;
}

/** The run's cgroup, above those of its hosts. */
export function runCgroup(record: RunRecord): string {
  return `shoal-lab-${record.id}`;
}

/** Where a host's disk is mounted. */
export function diskMount(record: RunRecord, host: string): string {
  return join(record.workDir, host, 'root');
}

/**
 * Removes everything that the run owns: processes, mounts, namespaces, disks, and finally its record. Never
 * throws.
 */
export function removeRun(record: RunRecord): void {
  const volumes = record.hosts
    .map((host) => new Volume(join(record.workDir, host)))
    .filter(({ path }) => existsSync(path));
  for (const volume of volumes) volume.resume();
  killCgroup(runCgroup(record), record.controllers);
  for (const volume of volumes) volume.unmount();
  for (const host of record.hosts) {
    runSync('umount', '--lazy', diskMount(record, host));
    runSync('umount', '--lazy', join(record.workDir, host));
    for (const part of [host, `${host}.router`]) runSync('ip', 'netns', 'delete', ownName(record, part));
  }
  runSync('ip', 'netns', 'delete', ownName(record, 'fabric'));
  // Stays on one file system, in case a mount couldn't be removed.
  runSync('rm', '-rf', '--one-file-system', record.workDir);
  rmSync(join(registry, `${record.id}.json`), { force: true });
}

/** Removes what dead runs left behind. Safe while other runs or cleanups are active. */
export function sweepDeadRuns(): void {
  for (const record of records()) {
    if (startTime(record.pid) !== record.startTime) removeRun(record);
  }
}

function records(): RunRecord[] {
  let names: string[];
  try {
    names = readdirSync(registry).filter((name) => name.endsWith('.json'));
  } catch {
    return [];
  }
  return names.flatMap((name) => {
    const path = join(registry, name);
    try {
      return [JSON.parse(readFileSync(path, 'utf8')) as RunRecord];
    } catch {
      // Incomplete, because the run is just starting or died before it created anything.
      if (Date.now() - mtime(path) > 60_000) rmSync(path, { force: true });
      return [];
    }
  });
}

function mtime(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
}

/** Field 22 of /proc/PID/stat, counted after the parenthesized name, which may hold spaces. */
function startTime(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19];
  } catch {
    return undefined;
  }
}
