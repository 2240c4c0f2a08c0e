import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readSystemFile, tryRead } from '../../host/try-read.js';

/** How much is in use. Absent: the kernel doesn't report it, or there is no limit. */
export interface Usage {
  readonly used: number | undefined;
  readonly limit: number | undefined;
}

/** What the kernel knows of a running container. Counters begin when it starts. */
export interface ContainerCgroup {
  /** Differs after each start. */
  readonly id: string;
  readonly cpuSeconds: number | undefined;
  readonly cpuLimitCores: number | undefined;
  /** Periods of the CPU limit in which the container ran, and those in which it reached the limit. */
  readonly periods: number;
  readonly throttledPeriods: number;
  /** Bytes, without the file cache that the kernel would drop first. */
  readonly memory: Usage;
  /** Processes and threads. */
  readonly processes: Usage;
  readonly oomKills: number;
}

/** Returns a file of one cgroup, such as `memory.stat`; empty if it doesn't exist. */
type Files = (name: string) => string;

interface Version {
  readonly cpuSeconds: (files: Files) => number | undefined;
  /** Quota and period. */
  readonly cpuLimit: (files: Files) => readonly string[];
  readonly memory: { readonly used: string; readonly limit: string; readonly cache: string };
  readonly oomEvents: string;
}

const v2: Version = {
  cpuSeconds: (files) => divided(field(files('cpu.stat'), 'usage_usec'), 1e6),
  cpuLimit: (files) => files('cpu.max').split(' '),
  memory: { used: 'memory.current', limit: 'memory.max', cache: 'inactive_file' },
  oomEvents: 'memory.events',
};

const v1: Version = {
  cpuSeconds: (files) => divided(amount(files('cpuacct.usage')), 1e9),
  cpuLimit: (files) => [files('cpu.cfs_quota_us'), files('cpu.cfs_period_us')],
  memory: { used: 'memory.usage_in_bytes', limit: 'memory.limit_in_bytes', cache: 'total_inactive_file' },
  oomEvents: 'memory.oom_control',
};

/**
 * Reads the cgroup that `podman run --cgroups=split` creates below that of its unit. Either of them can have the
 * limits. Undefined while no container runs.
 * @param root where cgroups are mounted
 */
export function readContainerCgroup(root: string, unit: string): ContainerCgroup | undefined {
  const version = existsSync(join(root, 'cgroup.controllers')) ? v2 : v1;
  // In v1, each controller has its own tree, and its name begins the names of its files.
  const folder = (controller: string): string =>
    join(root, version === v1 ? controller : '', 'system.slice', unit);
  const filesOf =
    (child: string): Files =>
    (name) =>
      readSystemFile(join(folder(name.split('.')[0] ?? ''), child, name));
  const isRunning = (child: string): boolean => (amount(filesOf(child)('pids.current')) ?? 0) > 0;
  const id = tryRead(() => readdirSync(folder('pids')))?.find(
    (name) => name.startsWith('libpod-payload-') && isRunning(name),
  );
  if (id === undefined) return undefined;
  const own = filesOf(id);
  const levels = [own, filesOf('')];
  const cpu = tightest(levels.map((files) => cpuLimitOf(files, version)));
  const found: ContainerCgroup = {
    id,
    cpuSeconds: version.cpuSeconds(own),
    cpuLimitCores: cpu.limit,
    periods: field(cpu.stat, 'nr_periods') ?? 0,
    throttledPeriods: field(cpu.stat, 'nr_throttled') ?? 0,
    memory: tightest(levels.map((files) => memoryOf(files, version))),
    processes: tightest(
      levels.map((files) => ({ used: amount(files('pids.current')), limit: amount(files('pids.max')) })),
    ),
    oomKills: field(own(version.oomEvents), 'oom_kill') ?? 0,
  };
  // If it has ended meanwhile, some files were already gone.
  return isRunning(id) ? found : undefined;
}

/** How many processes the kernel has killed for lack of memory since boot, in any cgroup. */
export function readHostOomKills(proc: string): number {
  return field(readSystemFile(join(proc, 'vmstat')), 'oom_kill') ?? 0;
}

function cpuLimitOf(files: Files, version: Version): { limit: number | undefined; stat: string } {
  const [quota, period] = version.cpuLimit(files).map(amount);
  return { limit: divided(quota, period), stat: files('cpu.stat') };
}

function memoryOf(files: Files, { memory }: Version): Usage {
  const all = amount(files(memory.used));
  const cache = field(files('memory.stat'), memory.cache) ?? 0;
  return {
    used: all === undefined ? undefined : Math.max(0, all - cache),
    limit: amount(files(memory.limit)),
  };
}

/** The level with the lowest limit; of equal ones, the first. */
function tightest<T extends { readonly limit: number | undefined }>(levels: readonly T[]): T {
  return levels.reduce((best, next) => ((next.limit ?? Infinity) < (best.limit ?? Infinity) ? next : best));
}

/** Undefined for the ways to write "no limit": `max`, `-1`, and almost 2^63. */
export function amount(text: string): number | undefined {
  return /^\d+\n?$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;
}

/** The number in the line `NAME NUMBER`. */
export function field(text: string, name: string): number | undefined {
  return amount(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1] ?? '');
}

function divided(value: number | undefined, by: number | undefined): number | undefined {
  return value === undefined || by === undefined ? undefined : value / by;
}
