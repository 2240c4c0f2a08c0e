import { serviceMetric } from './service-metrics.js';

/** What an agent measures of a service's container; docs/reference/metrics.md explains each. */
export type ContainerMetric =
  | 'cpu_cores'
  | 'cpu_limit_cores'
  | 'cpu_throttled'
  | 'cpu_seconds_total'
  | 'memory_bytes'
  | 'memory_limit_bytes'
  | 'processes'
  | 'processes_limit'
  | 'oom_kills_total';

/** What precedes these names among the metrics of a service. */
export const containerPrefix = 'container.';

/** The name in samples of a container's metric. */
export function containerMetric(service: string, name: ContainerMetric): string {
  return serviceMetric(service, containerPrefix + name);
}

/** The services that have containers, according to these names in samples. */
export function containerServices(metrics: Iterable<string>): string[] {
  // Only this one is also there for a container that has never started.
  const pattern = /^service\.([^.]+)\.container\.oom_kills_total$/;
  return [...metrics].flatMap((metric) => pattern.exec(metric)?.[1] ?? []);
}
