import { type ContainerMetric, containerPrefix, formatBytes } from '@shoal/common';
import { formatTable } from '../../terminal/output/table.js';
import { ago } from '../../terminal/output/text.js';

/** A metric of a container; its name begins with `containerPrefix`. */
interface ContainerStat {
  readonly metric: string;
  readonly node: string;
  readonly at: number;
  readonly value: number;
}

/** A table with a row for each node's container. */
export function containerStatsText(stats: readonly ContainerStat[]): string {
  const values = new Map(stats.map(({ node, metric, value }) => [`${node} ${metric}`, value]));
  const column = (
    heading: string,
    format: (value: number) => string,
    used: ContainerMetric,
    limit?: ContainerMetric,
  ) => ({
    heading,
    right: true,
    cell: ({ node }: ContainerStat): string => {
      const [value, most] = [used, limit].map((name) => values.get(`${node} ${containerPrefix}${name}`));
      if (value === undefined) return '-';
      return most === undefined ? format(value) : `${format(value)} of ${format(most)}`;
    },
  });
  const rows = stats.filter(({ metric }) => metric === `${containerPrefix}oom_kills_total`);
  return formatTable(rows, [
    { heading: 'NODE', cell: ({ node }) => node },
    column('CPU CORES', (cores) => cores.toFixed(2), 'cpu_cores', 'cpu_limit_cores'),
    column('THROTTLED', (share) => `${Math.round(share * 100)}%`, 'cpu_throttled'),
    column('MEMORY', formatBytes, 'memory_bytes', 'memory_limit_bytes'),
    column('PROCESSES', String, 'processes', 'processes_limit'),
    column('OOM KILLS', String, 'oom_kills_total'),
    { heading: 'SAMPLED', cell: ({ at }) => ago(at) },
  ]);
}
