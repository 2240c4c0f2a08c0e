import { errorStatus, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { type CheckFlags, checkCluster, withCheckOptions } from '../../tasks/hosts/check.js';
import { checkReport } from '../../tasks/hosts/check-table.js';
import { withConnections } from '../../tasks/hosts/connect.js';
import { type HostOptions, targetsOf, withHostOptions } from '../../tasks/hosts/options.js';
import { action, type CommandContext } from '../../terminal/context.js';

interface Flags extends HostOptions, CheckFlags {
  readonly site?: string;
  readonly all?: boolean;
}

async function check(context: CommandContext, names: string[], flags: Flags): Promise<void> {
  const { site = 'default', controllerAddress: controller, ignore } = flags;
  const targets = (await targetsOf(context, names, flags)).map((target) => ({
    ...target,
    site: target.site ?? site,
  }));
  const { checkHosts } = await import('@shoal/hosts/check');
  const onProgress = (done: number, total: number): void => {
    if (done < total) context.progress(() => `Checked ${done} of ${total} hosts ...\n`);
  };
  const checks = await context.withClient(async (client) => {
    const cluster = checkCluster(client);
    // Missing rights and a wrong location are reported before any question about keys or passwords.
    await cluster.requirements({ hosts: targets.map(({ name, site }) => ({ name, site })) });
    return withConnections(context, targets, flags, (connect) =>
      checkHosts({ targets, connect, cluster, controller, ignore, onProgress, signal: context.interrupted }),
    ).catch((thrown) => {
      throw context.interrupted.aborted
        ? new ShoalError('cancelled', 'Cancelled. Nothing was changed')
        : thrown;
    });
  });
  context.show(checks, () => checkReport(checks, context.paint, flags.all));
  if (checks.some(({ ready }) => !ready)) process.exitCode = errorStatus.step_failed.exit;
}

/** `shoal host check`. */
export function addHostCheckCommand(host: Command): void {
  withCheckOptions(withHostOptions(host.command('check')))
    .description('Check whether hosts can be added, without changing them')
    .option('--site <name>', "The intended location of hosts that don't specify one")
    .option('--all', 'Show all hosts and checks, including those that passed')
    .action(action(check));
}
