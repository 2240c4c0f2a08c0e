import { formatBytes } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago } from '../../terminal/output/text.js';
import { readServiceStats, serviceStatsText } from './service-stats.js';

interface Latest {
  readonly node: string;
  readonly at: number;
  readonly values: Readonly<Record<string, number>>;
}

const percent = (value: number | undefined): string =>
  value === undefined ? '-' : `${(value * 100).toFixed(1)}%`;
const size = (value: number | undefined): string =>
  value === undefined ? '-' : formatBytes(Math.round(value));
const rate = (value: number | undefined): string =>
  value === undefined ? '-' : `${formatBytes(Math.round(value))}/s`;

function statsTable(nodes: readonly Latest[]): string {
  return formatTable(nodes, [
    { heading: 'NODE', cell: (n) => n.node },
    { heading: 'CPU', cell: (n) => percent(n.values['cpu.used']), right: true },
    { heading: 'LOAD', cell: (n) => n.values['load.1m']?.toFixed(2) ?? '-', right: true },
    { heading: 'MEMORY', cell: (n) => size(n.values['memory.used_bytes']), right: true },
    { heading: 'DISK /', cell: (n) => size(n.values['disk./.used_bytes']), right: true },
    { heading: 'RECEIVED', cell: (n) => rate(n.values['net.rx_bytes_per_s']), right: true },
    { heading: 'SENT', cell: (n) => rate(n.values['net.tx_bytes_per_s']), right: true },
    { heading: 'SAMPLED', cell: (n) => ago(n.at) },
  ]);
}

function allValues(nodes: readonly Latest[]): string {
  const rows = nodes.flatMap((n) =>
    Object.entries(n.values).map(([metric, value]) => ({ node: n.node, metric, value })),
  );
  return formatTable(rows, [
    { heading: 'NODE', cell: (r) => r.node },
    { heading: 'METRIC', cell: (r) => r.metric },
    { heading: 'VALUE', cell: (r) => String(Number(r.value.toFixed(4))), right: true },
  ]);
}

/** `shoal stats`. */
export function addStatsCommand(program: Command): void {
  program
    .command('stats')
    .description('Show the newest metrics of each node: CPU, memory, disk, network')
    .option('--node <name>', 'Show all metrics of this node')
    .option(
      '--service <name>',
      "Show this service's containers, its own metrics, and the rates of its counters",
    )
    .action(
      action(async (context: CommandContext, flags: { node?: string; service?: string }) => {
        const input = flags.node === undefined ? {} : { node: flags.node };
        const { service } = flags;
        if (service !== undefined) {
          const stats = await context.withClient((client) => readServiceStats(client, service, input));
          return context.show(stats, serviceStatsText);
        }
        const answer = await context.withClient((client) => client.call('stat.latest', input));
        context.show(answer.nodes, flags.node === undefined ? statsTable : allValues);
      }),
    );
}
