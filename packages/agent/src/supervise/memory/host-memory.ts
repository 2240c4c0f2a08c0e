import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readSystemFile, tryRead } from '../../host/try-read.js';
import { amount, field } from '../../observe/containers/container-cgroup.js';
import { parseMemory } from '../../observe/host/proc.js';

/** The host's memory, in bytes. */
export interface MemoryLevel {
  /** Without swap space. */
  readonly total: number;
  /** What programs can still get, with caches that the kernel would drop, and free swap space. */
  readonly available: number;
  /** What isn't available, with used swap space. */
  readonly used: number;
}

const v2 = { limit: 'memory.max', used: 'memory.current', prefix: '', own: ['anon', 'shmem'] };
const v1 = {
  limit: 'memory.limit_in_bytes',
  used: 'memory.usage_in_bytes',
  prefix: 'total_',
  own: ['rss', 'shmem', 'swap'],
};

/** Reads the memory of the host and its units from the kernel's files. It starts no program, which would need memory. */
export class HostMemory {
  readonly #proc: string;
  readonly #cgroups: string;
  readonly #version: typeof v1;

  /** `root`: the directory that has `proc` and `sys`. */
  constructor(root: string) {
    const mount = join(root, 'sys/fs/cgroup');
    this.#proc = join(root, 'proc');
    this.#version = existsSync(join(mount, 'cgroup.controllers')) ? v2 : v1;
    this.#cgroups = this.#version === v2 ? mount : join(mount, 'memory');
  }

  /** Undefined if the kernel doesn't tell. */
  level(): MemoryLevel | undefined {
    const sizes = parseMemory(readSystemFile(join(this.#proc, 'meminfo')));
    const [total, free] = [sizes.get('MemTotal'), sizes.get('MemAvailable')];
    if (total === undefined || free === undefined) return undefined;
    // A host that is a container itself sees the machine's figures in /proc.
    const limit = amount(readSystemFile(join(this.#cgroups, this.#version.limit)));
    if (limit !== undefined && limit < total) {
      const all = amount(readSystemFile(join(this.#cgroups, this.#version.used))) ?? 0;
      const used = all - this.#stat(this.#cgroups, ['active_file', 'inactive_file']);
      return { total: limit, available: limit - used, used };
    }
    const available = free + (sizes.get('SwapFree') ?? 0) + this.#zfsCache();
    return { total, available, used: total + (sizes.get('SwapTotal') ?? 0) - available };
  }

  /** The services of systemd that have a cgroup now. */
  units(): string[] {
    return (tryRead(() => readdirSync(this.#folder(''))) ?? []).filter((name) => name.endsWith('.service'));
  }

  /** The bytes of all processes of a unit, without the file cache. */
  usage(unit: string): number {
    const folder = this.#folder(unit);
    const swapped = amount(readSystemFile(join(folder, 'memory.swap.current'))) ?? 0;
    return this.#stat(folder, this.#version.own) + swapped;
  }

  /** The processes of a unit. Of a container's unit, only those inside: podman must stay to clean up. */
  processes(unit: string): number[] {
    const below = (folder: string): string[] =>
      (tryRead(() => readdirSync(folder, { withFileTypes: true })) ?? [])
        .filter((entry) => entry.isDirectory())
        .flatMap(({ name }) => [join(folder, name), ...below(join(folder, name))]);
    const folders = [this.#folder(unit), ...below(this.#folder(unit))];
    const inside = folders.filter((folder) => folder.includes('/libpod-payload-'));
    return (
      (inside.length > 0 ? inside : folders)
        .flatMap((folder) => readSystemFile(join(folder, 'cgroup.procs')).split('\n'))
        .map(Number)
        // The kernel lists those of another namespace as 0.
        .filter((pid) => pid > 1)
    );
  }

  /** A process's `oom_score_adj`. Undefined if it has ended. */
  score(pid: number): number | undefined {
    const text = readSystemFile(join(this.#proc, `${pid}/oom_score_adj`));
    return text === '' ? undefined : Number(text);
  }

  /** Does nothing if the process has ended, or if it takes CAP_SYS_RESOURCE, which hosts in containers lack. */
  setScore(pid: number, score: number): void {
    tryRead(() => writeFileSync(join(this.#proc, `${pid}/oom_score_adj`), String(score)));
  }

  #folder(unit: string): string {
    return join(this.#cgroups, 'system.slice', unit);
  }

  #stat(folder: string, names: readonly string[]): number {
    const stat = readSystemFile(join(folder, 'memory.stat'));
    return names.reduce((sum, name) => sum + (field(stat, this.#version.prefix + name) ?? 0), 0);
  }

  /** ZFS gives its cache back on demand, but MemAvailable doesn't include it. */
  #zfsCache(): number {
    const stats = readSystemFile(join(this.#proc, 'spl/kstat/zfs/arcstats')).replaceAll(/ +\d+ +/g, ' ');
    return Math.max(0, (field(stats, 'size') ?? 0) - (field(stats, 'c_min') ?? 0));
  }
}
