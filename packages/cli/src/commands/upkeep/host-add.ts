import type { AddEvent } from '@shoal/hosts/add';
import type { Command } from 'commander';
import { additionError, progressLine, summary } from '../../tasks/hosts/add-text.js';
import { type CheckFlags, withCheckOptions } from '../../tasks/hosts/check.js';
import { checkReport } from '../../tasks/hosts/check-table.js';
import { withConnections } from '../../tasks/hosts/connect.js';
import { type HostOptions, targetsOf, withHostOptions } from '../../tasks/hosts/options.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { positiveIntegerOf, waitingTime } from '../../terminal/output/arguments.js';

interface Flags extends HostOptions, CheckFlags {
  readonly site?: string;
  readonly parallel?: number;
  readonly timeout?: number;
  readonly quiet?: boolean;
}

const note = `
It is safe to repeat: finished steps are skipped.`;

async function add(context: CommandContext, names: string[], flags: Flags): Promise<void> {
  const { site = 'default', controllerAddress: controller, ignore, parallel, timeout: timeoutMs } = flags;
  const targets = (await targetsOf(context, names, flags)).map((target) => ({
    ...target,
    site: target.site ?? site,
  }));
  const width = Math.max(...targets.map(({ name }) => name.length));
  const onEvent = (event: AddEvent): void => {
    if (event.type === 'output' && flags.quiet) return;
    context.showLine(event, () => {
      if (event.type === 'checked') return `${checkReport(event.checks, context.paint)}\n`;
      return event.type === 'result' ? '' : progressLine(event, width, context.paint);
    });
  };
  const { addHosts } = await import('@shoal/hosts/add');
  const results = await context.withClient(async (cluster) => {
    // Missing rights and a wrong location are reported before any question about keys or passwords.
    await cluster.call('host.requirements', { hosts: targets.map(({ name, site }) => ({ name, site })) });
    const options = { targets, cluster, controller, ignore, parallel, timeoutMs, onEvent };
    return await withConnections(context, targets, flags, (connect) =>
      addHosts({ ...options, connect, signal: context.interrupted }),
    );
  });
  if (!context.json) context.print(summary(results, context.paint));
  const error = additionError(results);
  if (error !== undefined) throw error;
}

/** `shoal host add`. */
export function addHostAddCommand(host: Command): void {
  withCheckOptions(withHostOptions(host.command('add')))
    .description('Check hosts, install the agent, and wait until they serve')
    .option('--site <name>', 'Put the hosts at this location, unless a host has its own')
    .option(
      '--parallel <count>',
      'Work on this many hosts at a time (default: 10)',
      positiveIntegerOf('--parallel'),
    )
    .option(
      '--timeout <duration>',
      'Limit each wait for a lock, a reboot, the join or the services (default: 10m)',
      waitingTime,
    )
    .option('--quiet', 'Show the steps without their output')
    .addHelpText('after', note)
    .action(action(add));
}
