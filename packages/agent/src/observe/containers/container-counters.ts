import type { ContainerMetric } from '@shoal/common';
import type { ContainerCgroup } from './container-cgroup.js';

/** A service's containers at one sample. The totals begin at 0 with the first sample, and go on across restarts. */
export interface ContainerCounters {
  /** The newest reading, which is an older one while no container runs. */
  readonly last: ContainerCgroup | undefined;
  readonly cpuSeconds: number;
  readonly oomKills: number;
}

/** Adds a reading to the counters. `before` is undefined at the first sample. */
export function countContainer(
  before: ContainerCounters | undefined,
  now: ContainerCgroup | undefined,
): ContainerCounters {
  if (before === undefined) return { last: now, cpuSeconds: 0, oomKills: 0 };
  if (now === undefined) return before;
  return {
    last: now,
    cpuSeconds: before.cpuSeconds + rise('cpuSeconds', before.last, now),
    oomKills: before.oomKills + rise('oomKills', before.last, now),
  };
}

/** The metrics of a sample, `seconds` after the one before. Without a running container there are only the totals. */
export function containerValues(
  before: ContainerCounters | undefined,
  after: ContainerCounters,
  seconds: number,
): { readonly [name in ContainerMetric]?: number | undefined } {
  const totals = { cpu_seconds_total: after.cpuSeconds, oom_kills_total: after.oomKills };
  const now = after.last;
  if (now === undefined || now === before?.last) return totals;
  const hasRate = before !== undefined && seconds > 0 && now.cpuSeconds !== undefined;
  const hasThrottling = now.cpuLimitCores !== undefined && now.id === before?.last?.id;
  const periods = Math.max(1, rise('periods', before?.last, now));
  return {
    ...totals,
    cpu_cores: hasRate ? (after.cpuSeconds - before.cpuSeconds) / seconds : undefined,
    cpu_limit_cores: now.cpuLimitCores,
    cpu_throttled: hasThrottling
      ? Math.min(1, rise('throttledPeriods', before.last, now) / periods)
      : undefined,
    memory_bytes: now.memory.used,
    memory_limit_bytes: now.memory.limit,
    processes: now.processes.used,
    processes_limit: now.processes.limit,
  };
}

function rise(
  counter: 'cpuSeconds' | 'oomKills' | 'periods' | 'throttledPeriods',
  before: ContainerCgroup | undefined,
  now: ContainerCgroup,
): number {
  const from = before?.id === now.id ? before[counter] : 0;
  return Math.max(0, (now[counter] ?? 0) - (from ?? 0));
}
