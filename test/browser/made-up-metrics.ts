import type { Answers } from './fake-controller.js';

const stepMs = 10_000;
/** The mean value of each metric; of counters, per second. */
const means: Readonly<Record<string, number>> = {
  failed_logins_total: 0.4,
  heap_bytes: 6e8,
  logins_total: 12,
  replication_lag_seconds: 0.2,
  sessions: 840,
  tokens_total: 31,
  workers: 8,
};

const containerMeans: Readonly<Record<string, number>> = {
  cpu_cores: 0.35,
  cpu_limit_cores: 0.5,
  cpu_throttled: 0.08,
  memory_bytes: 3e8,
  memory_limit_bytes: 512e6,
  oom_kills_total: 0.0025,
  processes: 24,
  processes_limit: 2048,
};

/** Answers in which a service runs in a container and reports metrics of its own on every node. */
export function madeUpMetrics(service: string): Answers {
  const metrics = [
    ...Object.entries(means).map(([name, mean]) => [`service.${service}.${service}_${name}`, mean] as const),
    ...Object.entries(containerMeans).map(
      ([name, mean]) => [`service.${service}.container.${name}`, mean] as const,
    ),
  ];
  return {
    'stat.latest': (input) => ({
      nodes: [{ node: input.get('node') ?? '', at: Date.now(), values: Object.fromEntries(metrics) }],
    }),
    'stat.query': (input) => {
      const node = input.get('node') ?? '';
      const phase = node.charCodeAt(node.length - 1);
      const series = metrics.map(([metric, mean]) => {
        let total = 0;
        const points = Array.from({ length: 90 }, (_, step) => {
          const value = metric.includes('_limit') ? mean : mean * (1 + Math.sin(step / 7 + phase) / 4);
          total += (value * stepMs) / 1000;
          return [
            Date.now() - (89 - step) * stepMs,
            metric.endsWith('_total') ? Math.floor(total) : value,
          ] as const;
        });
        return { node, metric, points };
      });
      return { series };
    },
  };
}
