import { readdirSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { readSystemFile } from './try-read.js';

/** Fields of `/proc/PID/stat` (proc(5)). */
export interface ProcessStat {
  /** One letter; `Z` is a zombie. */
  readonly state: string;
  readonly parent: number;
  /** Process group. */
  readonly group: number;
  /**
   * Start in clock ticks since boot. Together with the boot's id it distinguishes processes that have the
   * same process id.
   */
  readonly startTicks: string;
}

/**
 * Parses a line of `/proc/PID/stat`; undefined if it isn't one. The name in field 2 may contain anything,
 * even `)`.
 */
export function parseStat(line: string): ProcessStat | undefined {
  const fields = line.slice(line.lastIndexOf(')') + 2).split(' ');
  const [state, startTicks] = [fields[0], fields[19]];
  return state && startTicks
    ? { state, parent: Number(fields[1]), group: Number(fields[2]), startTicks }
    : undefined;
}

/** The process's present state; undefined if it doesn't exist. */
export function readStat(pid: number): ProcessStat | undefined {
  return parseStat(readSystemFile(`/proc/${pid}/stat`));
}

/** Identifies a process even after its id was reused. */
export interface ProcessIdentity {
  readonly pid: number;
  readonly startTicks: string;
  readonly bootId: string;
}

/** Identifies a living process; undefined if it no longer exists. */
export function identifyProcess(pid: number): ProcessIdentity | undefined {
  const stat = readStat(pid);
  return stat && { pid, startTicks: stat.startTicks, bootId: bootId() };
}

/** Whether this very process is still alive. */
export function isAlive(identity: ProcessIdentity): boolean {
  if (identity.bootId !== bootId()) return false;
  const stat = readStat(identity.pid);
  return stat !== undefined && stat.state !== 'Z' && stat.startTicks === identity.startTicks;
}

/**
 * Whether the process id and the group of that number now belong to another process. The kernel doesn't reuse
 * the number while a process of the old group lives (alloc_pid, kernel/pid.c). So if the id has no process,
 * or the old one as a zombie, the group is still the old one.
 */
export function isReused(identity: ProcessIdentity): boolean {
  if (identity.bootId !== bootId()) return true;
  const stat = readStat(identity.pid);
  return stat !== undefined && stat.startTicks !== identity.startTicks;
}

/**
 * Whether the group has a living process. Zombies that nobody collects don't count, though they still accept
 * signals.
 */
export function groupLives(group: number): boolean {
  try {
    process.kill(-group, 0);
  } catch {
    return false;
  }
  return readdirSync('/proc').some((name) => {
    const stat = /^\d+$/.test(name) ? readStat(Number(name)) : undefined;
    return stat?.group === group && stat.state !== 'Z';
  });
}

/** Whether a process is in the group of that number, or was started from it. */
export function descendsFrom(pid: number, group: number): boolean {
  for (let stat = readStat(pid); stat !== undefined; stat = readStat(stat.parent)) {
    if (stat.group === group) return true;
    if (stat.parent <= 1) return false;
  }
  return false;
}

/**
 * Whether the signal would end the process, because it neither handles nor ignores it (yet). False if the
 * process is gone.
 */
export function isEndedBy(pid: number, signal: NodeJS.Signals): boolean {
  const status = readSystemFile(`/proc/${pid}/status`);
  if (status === '') return false;
  const masks = [...status.matchAll(/^Sig(?:Cgt|Ign):\s*([0-9a-f]+)$/gm)].map(([, mask]) =>
    BigInt(`0x${mask}`),
  );
  const bit = 1n << BigInt(constants.signals[signal] - 1);
  return masks.every((mask) => (mask & bit) === 0n);
}

let knownBootId: string | undefined;

/** A random id of the current boot. */
function bootId(): string {
  knownBootId ??= readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  return knownBootId;
}
