import { readdirSync, readFileSync } from 'node:fs';

/** Clock ticks per second of /proc/PID/stat: 100 on every Linux that Node supports (proc(5), USER_HZ). */
const ticksPerSecond = 100;

/** What /proc tells of a process at one moment. */
export interface ProcessSample {
  readonly residentBytes: number;
  /** The part of it that no file backs, so the kernel can't drop or share it. */
  readonly ownBytes: number;
  /** User and system time so far, in seconds. */
  readonly cpuSeconds: number;
}

/** Memory and processor time of a process (proc(5): VmRSS and RssAnon of status, fields 14 and 15 of stat). */
export function sampleProcess(pid: number): ProcessSample {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const resident = /VmRSS:\s+(\d+) kB/.exec(status)?.[1];
  return {
    residentBytes: Number(resident ?? 0) * 1024,
    ownBytes: Number(/RssAnon:\s+(\d+) kB/.exec(status)?.[1] ?? 0) * 1024,
    cpuSeconds: (Number(fields[11]) + Number(fields[12])) / ticksPerSecond,
  };
}

/**
 * The processor time of a process's present threads; 0 if it has ended. Unlike `cpuSeconds`, it isn't rounded to clock
 * ticks.
 */
export function exactProcessorSeconds(pid: number): number {
  const secondsOf = (thread: string): number =>
    Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10) / 1e9;
  return unlessEnded(() => readdirSync(`/proc/${pid}/task`), [])
    .map((thread) => unlessEnded(() => secondsOf(thread), 0))
    .reduce((sum, seconds) => sum + seconds, 0);
}

/** A process or thread can end between a listing and the reading of its files. */
function unlessEnded<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch (thrown) {
    if (['ENOENT', 'ESRCH'].includes((thrown as NodeJS.ErrnoException).code ?? '')) return otherwise;
    throw thrown;
  }
}

/** Processes whose parent is `parent`, with their command lines. */
export function childrenOf(parent: number): { pid: number; command: readonly string[] }[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) =>
      unlessEnded(() => {
        const stat = readFileSync(`/proc/${name}/stat`, 'utf8');
        if (Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]) !== parent) return [];
        return [{ pid: Number(name), command: readFileSync(`/proc/${name}/cmdline`, 'utf8').split('\0') }];
      }, []),
    );
}
