import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { sha256 } from '../../base/files/sha256.js';
import type { ClockReading } from './trusted-clock.js';

/**
 * Replaces the boot id if the kernel has none. It is unique to this process, so time of other processes isn't
 * counted.
 */
const unknownBoot: string = randomUUID();

/** The files with the boot id, uptime and machine id (machine-id(5)); replaceable for tests. */
export interface ClockSources {
  readonly bootIdFile: string;
  readonly uptimeFile: string;
  readonly machineIdFile: string;
  readonly wall: () => number;
}

const linux: ClockSources = {
  bootIdFile: '/proc/sys/kernel/random/boot_id',
  uptimeFile: '/proc/uptime',
  machineIdFile: '/etc/machine-id',
  wall: Date.now,
};

/**
 * Reads this host's clocks, from three small files. Without /proc, only the time in this process is known.
 */
export function readClock(sources: ClockSources = linux): ClockReading {
  const wall = sources.wall();
  const bootId = read(sources.bootIdFile);
  // The seconds since boot (CLOCK_BOOTTIME), followed by idle time (proc(5)).
  const seconds = Number(read(sources.uptimeFile).split(' ')[0] || Number.NaN);
  return bootId === '' || Number.isNaN(seconds)
    ? { wall, bootId: unknownBoot, bootTime: Math.floor(performance.now()) }
    : { wall, bootId, bootTime: Math.round(seconds * 1000), hostId: hostId(read(sources.machineIdFile)) };
}

/** A hash, because machine-id(5) says that the id itself must stay on the host. */
function hostId(machineId: string): string | undefined {
  if (machineId === '') return undefined;
  return sha256(`shoal clock ${machineId}`).slice(0, 32);
}

function read(file: string): string {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    return '';
  }
}
