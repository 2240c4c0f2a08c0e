import { setTimeout as delay } from 'node:timers/promises';
import { ShoalError } from '@shoal/common';
import { listed } from '@shoal/common/words';
import type { PlannedRemoval, RemovalCluster, RemovalResult } from '@shoal/hosts/remove';
import { type Command, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { withConnections } from '../../tasks/hosts/connect.js';
import { type HostOptions, targetsOf, withHostOptions } from '../../tasks/hosts/options.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { type Palette, printable, warningText } from '../../terminal/output/text.js';
import { waitUntilDrained } from '../fleet/drain.js';

interface Flags extends HostOptions {
  readonly stopServices?: boolean;
  readonly keepServices?: boolean;
  readonly keepGossipKey?: boolean;
  readonly yes?: boolean;
}

/** How long to wait for requests to end, and for a stopped agent to be offline. */
const longestWaitMs = 30_000;

/** `shoal host remove`. */
export function addHostRemoveCommand(host: Command): void {
  withHostOptions(host.command('remove'))
    .description(
      'Remove nodes from the cluster and uninstall Shoal from their hosts. A host with services needs --stop-services or --keep-services',
    )
    .option(
      '--stop-services',
      'Drain, stop and disable the services, and delete their secrets and keys; their data stays',
    )
    .addOption(
      new Option(
        '--keep-services',
        'Let the services keep running; their secrets and keys stay on the host',
      ).conflicts('stopServices'),
    )
    .option('--keep-gossip-key', "Don't replace the gossip key")
    .option('-y, --yes', "Don't ask for confirmation; this doesn't confirm host keys")
    .action(action(remove));
}

async function remove(context: CommandContext, names: string[], flags: Flags): Promise<void> {
  const targets = await targetsOf(context, names, flags);
  const { removeHosts } = await import('@shoal/hosts/remove');
  const results = await context.withClient(async (client) => {
    // Only admins may ask this, so others are refused before a host is touched.
    const warnings = new Map<string, readonly string[]>();
    for (const { name } of targets) warnings.set(name, await removalWarnings(client, name));
    return await withConnections(context, targets, flags, async (connect) =>
      removeHosts({
        targets,
        connect,
        cluster: await clusterOf(
          context,
          client,
          flags,
          targets.map(({ name }) => name),
        ),
        stopServices: flags.keepServices ? false : flags.stopServices,
        signal: context.interrupted,
        onProgress: (host, text) => context.progress(() => `${host}: ${printable(text)}\n`),
        async confirm(planned) {
          for (const each of context.json && flags.yes ? [] : planned) {
            context.note(planText(each, flags));
            for (const warning of warnings.get(each.target.name) ?? [])
              context.note(warningText(warning, context.paint));
          }
          if (flags.yes !== true)
            await confirm(
              `Remove Shoal from ${listed(
                planned.map(({ target }) => target.name),
                5,
              )}?`,
            );
        },
      }),
    );
  });
  context.show(results, () => results.map((result) => resultText(result, flags, context.paint)).join(''));
  const failed = results.filter(({ error }) => error !== undefined).map(({ host }) => host);
  if (failed.length === 0) return;
  const isGone = results.some(({ error }) => error?.reason === 'ssh-unreachable');
  throw new ShoalError(
    'host-removal-failed',
    `Not removed: ${listed(failed, 10)}`,
    isGone ? { hint: 'If a host is gone for good, use: shoal node rm NAME' } : {},
  );
}

async function removalWarnings(client: ControllerClient, name: string): Promise<readonly string[]> {
  try {
    return (await client.call('node.check-removal', { name })).warnings;
  } catch (error) {
    if (ShoalError.from(error).code === 'not_found') return [];
    throw error;
  }
}

async function clusterOf(
  context: CommandContext,
  client: ControllerClient,
  flags: Flags,
  leaving: readonly string[],
): Promise<RemovalCluster> {
  const { nodes } = await client.call('node.list', {});
  return {
    id: (await client.call('status.get', {})).clusterId,
    nodes,
    async drain(name) {
      await client.call('node.drain', { name });
      try {
        await waitUntilDrained(context, client, { name, service: undefined, timeoutMs: longestWaitMs });
      } catch (thrown) {
        const error = ShoalError.from(thrown);
        if (error.reason !== 'drain-incomplete') throw error;
        const { obstacles } = await client.call('node.check-drain', { name });
        if (obstacles.some(({ node }) => node !== undefined && !leaving.includes(node))) throw error;
        // Clients that connect directly, as to a load balancer, never stop.
        context.progress((paint) => `${warningText(error.message, paint)}\n`);
      }
    },
    async undrain(name) {
      // An operator's own drain must stay.
      if (nodes.find((node) => node.name === name)?.drainAsked.length === 0)
        await client.call('node.undrain', { name });
    },
    async disconnects(name) {
      for (const end = performance.now() + longestWaitMs; performance.now() < end; await delay(250))
        if (!(await client.call('node.get', { name })).connected) return true;
      return false;
    },
    async remove(name) {
      await client.call('node.remove', { name, keepGossipKey: flags.keepGossipKey === true });
    },
  };
}

function planText({ target, node, hasController }: PlannedRemoval, { stopServices }: Flags): string {
  const services = printable(node?.services.map(({ service }) => service).join(', ') ?? '');
  const fate = stopServices
    ? 'be stopped, and their secrets and keys deleted'
    : "keep running with their secrets and keys, but leave the cluster's load balancers";
  return [
    node === undefined
      ? `${target.name} isn't a node. What is left of Shoal will be removed.`
      : `${target.name} will leave the cluster.`,
    ...(services === '' ? [] : [`Its services (${services}) will ${fate}.`]),
    ...(hasController ? ['The controller on this host stays.'] : []),
  ].join(' ');
}

function resultText(
  { host, outcome, kept, error }: RemovalResult,
  { keepServices }: Flags,
  paint: Palette,
): string {
  if (error !== undefined)
    return `${host}: ${paint.bad('failed')}. ${printable(error.message)}\n${error.hint === undefined ? '' : `  ${printable(error.hint)}\n`}`;
  const start = `${host}: ${paint.good(outcome === 'removed' ? 'removed' : 'already removed')}.`;
  if (kept.length === 0) return `${start} Nothing of the agent is left.\n`;
  const why = keepServices ? 'Kept, because services may need them' : 'These files of its services are left';
  return `${start} ${why}:\n${kept.map((path) => `  ${printable(path)}\n`).join('')}`;
}
