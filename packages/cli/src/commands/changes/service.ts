import { errorStatus, type RolloutStrategy, reportLimits } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { nonNegativeInteger } from '../../terminal/output/arguments.js';
import { reportText } from '../../terminal/output/report.js';
import { strategyOption } from '../../terminal/output/strategy.js';
import { serviceTable, serviceText } from '../../terminal/output/traffic.js';
import { followApplied } from './applied.js';
import { addReleasesCommand } from './releases.js';
import { addServiceEditCommands } from './service-edit.js';

/** `shoal service ls|show|releases|add|set|rm|scale|report`. Returns their parent. */
export function addServiceCommands(program: Command): Command {
  const service = program
    .command('service')
    .description('Show, add, change and restart services, and run their actions');
  service
    .command('ls')
    .description(
      'List services with their serving nodes, and the requests, errors and latency of the last minute',
    )
    .action(
      action(async (context: CommandContext) => {
        const { services } = await context.withClient((client) => client.call('service.list', {}));
        context.show(services, (all) => serviceTable(all, context.paint));
      }),
    );
  service
    .command('show')
    .argument('<name>', 'The name of the service')
    .description('Show the nodes and backends of a service, with their state and traffic')
    .action(
      action(async (context: CommandContext, name: string) => {
        const view = await context.withClient((client) => client.call('service.get', { name }));
        context.show(view, (found) => serviceText(found, context.paint));
      }),
    );
  addReleasesCommand(service);
  addServiceEditCommands(service);
  service
    .command('scale')
    .argument('<name>', 'The name of the service')
    .argument('<count>', 'The number of nodes that should run the service; 0 stops it', nonNegativeInteger)
    .summary('Change how many nodes run a service')
    .description(
      'Change how many nodes run a service, and wait until the rollout ends. The new revision changes only the count in the spec.',
    )
    .option('--reason <text>', 'Record why you make this change; the text is stored with the revision')
    .addOption(strategyOption())
    .option('--detach', "Don't wait for the rollout to end")
    .action(action(scale));
  service
    .command('report')
    .argument('<name>', 'The name of the service')
    .argument('[report]', 'One of the reports that "shoal service show" lists (default: the first)')
    .description('Show a live report of a service, such as its replication lag')
    .option('--node <name>', 'Ask only this node')
    .option('--check', 'Exit with 7 if a row has a problem, or if a node made no report')
    .action(action(showReport));
  return service;
}

async function scale(
  context: CommandContext,
  name: string,
  count: number,
  { detach, ...options }: { reason?: string; strategy?: RolloutStrategy; detach?: boolean },
): Promise<void> {
  await context.withClient(async (client) => {
    const applied = await client.call('service.scale', { name, count, ...options });
    await followApplied(context, client, applied, { detach });
  });
}

async function showReport(
  context: CommandContext,
  name: string,
  report: string | undefined,
  { node, check = false }: { node?: string; check?: boolean },
): Promise<void> {
  const input = {
    name,
    ...(report === undefined ? {} : { report }),
    ...(node === undefined ? {} : { node }),
  };
  const waiting = setTimeout(() => context.note("Waiting for the service's nodes ..."), 3000);
  const view = await context
    .withClient((client) => client.call('service.report', input), {
      timeoutMs: reportLimits.timeoutMs + 60_000,
    })
    .finally(() => clearTimeout(waiting));
  context.show(view, (found) => reportText(found, context.paint));
  const needsAttention = view.failures.length > 0 || view.rows.some(({ values }) => values['problem']);
  if (check && needsAttention) process.exitCode = errorStatus.step_failed.exit;
}
