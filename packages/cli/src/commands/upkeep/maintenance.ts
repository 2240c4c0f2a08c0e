import type { Command } from 'commander';
import { followMaintenance } from '../../tasks/upgrade/follow-maintenance.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { positiveIntegerOf } from '../../terminal/output/arguments.js';
import { maintenanceText } from '../../terminal/output/maintenance.js';

async function show(context: CommandContext, flags: { run?: number; follow?: boolean }): Promise<void> {
  await context.withClient(async (client) => {
    const { run, others = [] } = await client.call(
      'maintenance.get',
      flags.run === undefined ? {} : { id: flags.run },
    );
    if (run === null) context.show(run, () => 'There has been no system update, upgrade or restart yet.\n');
    else if (flags.follow === true) await followMaintenance(context, client, run);
    else
      context.show(run, () => [run, ...others].map((one) => maintenanceText(one, context.paint)).join('\n'));
  });
}

async function abort(context: CommandContext, flags: { run?: number; now?: boolean }): Promise<void> {
  const input = { now: flags.now ?? false, ...(flags.run !== undefined && { id: flags.run }) };
  const run = await context.withClient((client) => client.call('maintenance.abort', input));
  context.show(run, () => maintenanceText(run, context.paint));
}

/** `shoal maintenance show|abort`. */
export function addMaintenanceCommands(program: Command): void {
  const group = program
    .command('maintenance')
    .description('Follow or stop a system update, an upgrade of the agents, or a restart of a service');
  group
    .command('show')
    .description('Show the progress or result on each node')
    .option(
      '--run <number>',
      'Show only this run (default: those in progress, and the latest results)',
      positiveIntegerOf('--run'),
    )
    .option(
      '-f, --follow',
      'Follow that run, or else the newest in progress, until it ends; exits with 7 if it fails, 5 if it is aborted',
    )
    .action(action(show));
  group
    .command('abort')
    .description('Finish the nodes in progress and start no others; nothing is rolled back')
    .option('--run <number>', 'Stop this run (default: the only one in progress)', positiveIntegerOf('--run'))
    .option('--now', "Don't wait for the nodes in progress; those that are drained stay drained")
    .action(action(abort));
}
