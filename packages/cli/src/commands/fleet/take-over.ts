import { setTimeout as pause } from 'node:timers/promises';
import { type ControllerPlace, type ControllerView, listed, parseDuration, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { formatTable } from '../../terminal/output/table.js';

const missingHint = `Hosts that are off follow when they return. If a running one doesn't, check that it reaches this
controller's addresses. Agents from before this command need the address in agent.yaml (cluster.controller).`;

function controllerTable(view: ControllerView): string {
  const { role, host, active, standby, term } = view;
  const rows: (ControllerPlace & { role: string })[] = [
    { ...view, host: `${host} (this one)` },
    ...(role === 'active' || active === null ? [] : [{ ...active, role: 'last known active' }]),
    ...standby.map((other) => ({ ...other, role: 'standby' })),
  ];
  const table = formatTable(rows, [
    { heading: 'CONTROLLER', cell: (row) => row.host },
    { heading: 'ROLE', cell: (row) => row.role },
    { heading: 'ADDRESSES', cell: (row) => row.addresses.join(', ') },
  ]);
  return `${table}\nTerm: ${term}\n`;
}

/** Waits for all nodes to connect. Returns the names of those that haven't in time. */
async function waitForNodes(
  context: CommandContext,
  client: ControllerClient,
  waitMs: number,
): Promise<string[]> {
  const deadline = performance.now() + waitMs;
  let shown = '';
  for (;;) {
    const { nodes } = await client.call('node.list', {});
    const missing = nodes.filter(({ connected }) => !connected).map(({ name }) => name);
    const line = `${nodes.length - missing.length} of ${nodes.length} nodes connected\n`;
    if (line !== shown) context.progress(() => line);
    shown = line;
    if (missing.length === 0 || performance.now() >= deadline || context.interrupted.aborted) return missing;
    await pause(500);
  }
}

async function takeOver(context: CommandContext, flags: { yes?: boolean; wait: string }): Promise<void> {
  const waitMs = parseDuration(flags.wait);
  const run = async (client: ControllerClient) => {
    const { role, host, active } = await client.call('controller.get', {});
    if (role === 'standby' && flags.yes !== true)
      await confirm(
        `The controller on ${active?.host} manages this cluster. Replace it with the one on ${host}?`,
      );
    context.progress(() => 'Contacting the nodes\n');
    await client.call('controller.take-over', {});
    const missing = await waitForNodes(context, client, waitMs);
    return { ...(await client.call('controller.get', {})), missing };
  };
  const result = await context.withClient(run, { timeoutMs: 300_000 });
  context.show(result, controllerTable);
  if (result.role !== 'active') {
    throw new ShoalError('controller-standby', `The controller on ${result.active?.host} has a newer claim`, {
      hint: 'To replace that one too, run this command again.',
    });
  }
  if (context.json) return;
  if (result.missing.length > 0)
    context.note(`Not connected yet: ${listed(result.missing, 10)}.\n${missingHint}`);
  context.note('Next, check whether nodes are ahead of this controller: shoal status');
}

/** `shoal controller show|take-over`. */
export function addTakeoverCommands(controller: Command): void {
  controller
    .command('show')
    .description(
      'Show which controller manages the cluster, and the addresses at which nodes are told to reach it',
    )
    .action(
      action(async (context) => {
        context.show(
          await context.withClient((client) => client.call('controller.get', {})),
          controllerTable,
        );
      }),
    );
  controller
    .command('take-over')
    .description('Move all nodes to this controller, for example after a restore on another address')
    .option('-y, --yes', "Don't ask before replacing another controller")
    .option('--wait <duration>', 'How long to wait for the nodes to connect', '30s')
    .action(action(takeOver));
}
