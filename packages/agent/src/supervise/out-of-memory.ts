import { formatBytes } from '@shoal/common';
import type { RunCommand } from '../host/command.js';

/** A kill by the kernel explains a process's end for this long, milliseconds. Units are checked every 15 s. */
const recentMs = 30_000;

/**
 * Notices that the kernel has killed a process for lack of memory. With cgroups v1, systemd only sees SIGKILL, and the
 * unit's own counter is gone with its cgroup. So the host's counter is the only sign.
 */
export class OomCounter {
  readonly #read: () => number;
  #count: number;
  #risenAt = Number.NEGATIVE_INFINITY;

  constructor(read: () => number) {
    this.#read = read;
    this.#count = read();
  }

  /** Whether it has risen lately. Call it regularly. `now`: milliseconds of a monotonic clock. */
  hasRisen(now: number): boolean {
    const count = this.#read();
    if (count > this.#count) this.#risenAt = now;
    this.#count = count;
    return now - this.#risenAt <= recentMs;
  }
}

/** The memory limit of a unit, or of the container that it runs, such as `512 MiB`. Undefined: none. */
export async function memoryLimitOf(run: RunCommand, unit: string): Promise<string | undefined> {
  const show = ['systemctl', 'show', '--property=MemoryMax,ExecStart', '--', unit];
  const text = (await run(show, { timeoutMs: 5000 })).lines.join('\n');
  const [, bytes] = /^MemoryMax=(\d+)$/m.exec(text) ?? [];
  const [, count, size] = / --memory=(\d+)([MG]iB) --memory-swap=/.exec(text) ?? [];
  if (bytes !== undefined) return formatBytes(Number(bytes)).replace('.0 ', ' ');
  return count && `${count} ${size}`;
}

/** What happened and what helps. `isCertain`: systemd has reported it. */
export function outOfMemoryText(unit: string, limit: string | undefined, isCertain: boolean): string {
  if (limit === undefined) {
    const what = isCertain ? 'out of memory' : 'signal SIGKILL, probably out of memory';
    return `${what}. It has no limit, so give the node more memory, or run less on it`;
  }
  const isApplication = /^shoal-(app|surge|container)-/.test(unit);
  return `out of memory at its limit of ${limit}. Raise ${isApplication ? 'the parameter "memory"' : `MemoryMax of ${unit}`}`;
}
