import { checkProxySettings, readSecretLine, ShoalError } from '@shoal/common';
import type { AddEvent, AddOptions } from '@shoal/hosts/add';
import type { Command } from 'commander';
import { additionError, progressLine, summary } from '../../tasks/hosts/add-text.js';
import { type CheckFlags, withCheckOptions } from '../../tasks/hosts/check.js';
import { checkReport } from '../../tasks/hosts/check-table.js';
import { withConnections } from '../../tasks/hosts/connect.js';
import { type HostOptions, targetsOf, withHostOptions } from '../../tasks/hosts/options.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { collect, positiveIntegerOf, waitingTime } from '../../terminal/output/arguments.js';

interface Flags extends HostOptions, CheckFlags {
  readonly site?: string;
  readonly parallel?: number;
  readonly timeout?: number;
  readonly quiet?: boolean;
  readonly proxy?: string;
  readonly proxyUser?: string;
  readonly proxyPasswordFile?: string;
  readonly proxyExcept?: readonly string[];
}

const note = `
It is safe to repeat: finished steps are skipped.`;

async function proxyOf(flags: Flags): Promise<AddOptions['proxy']> {
  const { proxy: url, proxyUser: user, proxyPasswordFile: passwordFile, proxyExcept } = flags;
  if (url === undefined) {
    if ((user ?? passwordFile ?? proxyExcept) === undefined) return undefined;
    throw new ShoalError('argument-invalid', "Expected the proxy's address too: --proxy URL");
  }
  if (url.includes('@') || user?.includes(':') || !user !== !passwordFile)
    throw new ShoalError(
      'argument-invalid',
      "Expected the proxy's login as --proxy-user NAME --proxy-password-file FILE",
    );
  const except = proxyExcept?.flatMap((list) => list.split(/[,\s]+/)).filter(Boolean);
  const settings = { url, ...(except && { except }) };
  checkProxySettings(settings);
  return user && passwordFile
    ? { ...settings, user, password: await readSecretLine(passwordFile) }
    : settings;
}

async function add(context: CommandContext, names: string[], flags: Flags): Promise<void> {
  const { site = 'default', controllerAddress: controller, ignore, parallel, timeout: timeoutMs } = flags;
  const proxy = await proxyOf(flags);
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
    const options = { targets, cluster, controller, ignore, parallel, timeoutMs, proxy, onEvent };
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
    .description(
      'Add hosts to the cluster over SSH. Shoal checks each host, installs the agent, and waits until the host has joined and runs its services.',
    )
    .option('--site <name>', "The location of hosts that don't specify one")
    .option(
      '--parallel <count>',
      'Work on this many hosts at a time (default: 10)',
      positiveIntegerOf('--parallel'),
    )
    .option(
      '--timeout <duration>',
      'How long to wait for each of these: a lock on the host, a reboot, the join, and the services (default: 10m)',
      waitingTime,
    )
    .option('--proxy <url>', 'Configure this HTTP proxy on the hosts, even if they are already nodes')
    .option('--proxy-user <name>', 'Log in at the proxy as this user')
    .option('--proxy-password-file <file>', 'Read the password for the proxy from this file')
    .option(
      '--proxy-except <list>',
      'Reach these domains, addresses and networks directly; separated by commas',
      collect,
    )
    .option('--quiet', 'Show the steps without their output')
    .addHelpText('after', note)
    .action(action(add));
}
