import { setFlagsFromString } from 'node:v8';

/** Time between two measurements, milliseconds. */
export const lookMs: number = 10_000;
/** Share of a core above which the process is busy: several times that of an idle agent. */
export const busyShare: number = 0.04;
/** Starting takes this long at most, milliseconds: services are applied, and load balancers meet new members. */
const startMs = 60_000;

/** Processor time of a process so far, and when it was measured; both in milliseconds. */
export interface CpuReading {
  readonly atMs: number;
  readonly cpuMs: number;
}

/** Measures this process. */
export function readCpu(): CpuReading {
  const { user, system } = process.cpuUsage();
  return { atMs: performance.now(), cpuMs: (user + system) / 1000 };
}

/**
 * Whether the process was busy between each two of the last three measurements. One isn't enough, because a
 * change of the configuration is also busy.
 */
export function isBusy(readings: readonly CpuReading[]): boolean {
  const last = readings.slice(-3);
  return (
    last.length === 3 &&
    last.slice(1).every(({ atMs, cpuMs }, i) => {
      const before = last[i] ?? { atMs, cpuMs };
      return cpuMs - before.cpuMs > busyShare * (atMs - before.atMs);
    })
  );
}

/**
 * Enables V8's optimizing compiler once the process is busy. The packages start the agent without it, which
 * saves memory on idle hosts (docs/internals/decisions/0007-agent-footprint.md). With many log lines, it saves much
 * processor time.
 */
export function compileWhenBusy(): void {
  let readings: CpuReading[] = [];
  const timer = setInterval(() => {
    if (performance.now() < startMs) return;
    readings = [...readings.slice(-2), readCpu()];
    if (!isBusy(readings)) return;
    clearInterval(timer);
    setFlagsFromString('--opt');
  }, lookMs);
  timer.unref();
}
