import {
  listed,
  type MaintenanceNodeView,
  type OperationInput,
  type UpdatesView,
  updateDetails,
} from '@shoal/common';
import { type Command, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { followMaintenance } from '../../tasks/upgrade/follow-maintenance.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { waitingTime } from '../../terminal/output/arguments.js';
import { confirm } from '../../terminal/output/confirm.js';
import { batchSize, maintenanceText } from '../../terminal/output/maintenance.js';
import { formatTable } from '../../terminal/output/table.js';
import { type Palette, printable } from '../../terminal/output/text.js';

/** A little longer than the controller waits for the hosts' checks, ms. */
const checkTimeoutMs = 150_000;

type Input = OperationInput<'system-update.start'>;

interface Flags extends Pick<Input, 'all' | 'reboot' | 'allowDowntime'> {
  readonly batch?: number | string;
  readonly timeout?: number;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly detach?: boolean;
}

/** A node of the plan. `updates` null: unknown. */
type Planned = MaintenanceNodeView & { readonly updates: UpdatesView | null };

function planWord({ status, updates }: Planned, { all, reboot }: Input): string {
  if (status === 'skipped') return 'skip';
  if (updates === null || updates.error !== '') return 'unknown';
  if (updates.security + (all ? updates.other : 0) > 0) return 'update';
  return reboot === 'always' || (reboot !== 'never' && updates.reboot !== '') ? 'reboot' : 'nothing';
}

function planText(nodes: readonly Planned[], input: Input, paint: Palette): string {
  const table = formatTable(nodes, [
    { heading: 'NODE', cell: ({ node }) => node },
    { heading: 'PLAN', cell: (node) => planWord(node, input) },
    { heading: 'SECURITY', right: true, cell: ({ updates }) => String(updates?.security ?? '-') },
    { heading: 'OTHER', right: true, cell: ({ updates }) => String(updates?.other ?? '-') },
    {
      heading: 'DETAILS',
      cell: ({ updates }) => (updates === null ? '' : printable(updateDetails(updates))),
    },
  ]);
  const skipped = nodes
    .filter(({ status }) => status === 'skipped')
    .map(({ node, message }) => `${paint.warn(`${node} will be skipped:`)} ${printable(message)}\n`);
  return skipped.length === 0 ? table : `${table}\n${skipped.join('')}`;
}

async function plan(context: CommandContext, client: ControllerClient, input: Input): Promise<Planned[]> {
  const { nodes } = await client.call('system-update.plan', input);
  context.progress(() => 'Checking for updates ...\n');
  const { silent } = await client.call('system-update.check', input.nodes ? { nodes: input.nodes } : {});
  if (silent.length > 0) context.note(`No answer from ${listed(silent, 5)}; showing earlier results.`);
  const found = new Map(
    (await client.call('node.list', {})).nodes.map(({ name, updates }) => [name, updates]),
  );
  return nodes.map((node) => ({ ...node, updates: found.get(node.node) ?? null }));
}

async function update(context: CommandContext, nodes: string[], flags: Flags): Promise<void> {
  const { all = false, allowDowntime = false, reboot = 'if-needed', batch = 1, timeout } = flags;
  const input: Input = {
    all,
    allowDowntime,
    reboot,
    batch: String(batch),
    ...(nodes.length === 0 ? {} : { nodes }),
    ...(timeout === undefined ? {} : { timeoutMs: timeout }),
  };
  if (flags.dryRun || !flags.yes) {
    const planned = await context.withClient((client) => plan(context, client, input), {
      timeoutMs: checkTimeoutMs,
    });
    if (flags.dryRun) return context.show(planned, () => planText(planned, input, context.paint));
    context.progress((paint) => planText(planned, input, paint));
    const reboots = { 'if-needed': 'and reboot if needed', always: 'and reboot', never: 'without reboots' };
    await confirm(`Install ${all ? 'all' : 'security'} updates host by host, ${reboots[reboot]}?`);
  }
  await context.withClient(async (client) => {
    const run = await client.call('system-update.start', input);
    if (flags.detach) context.show(run, () => maintenanceText(run, context.paint));
    else await followMaintenance(context, client, run);
  });
}

/** `shoal system-update`. */
export function addSystemUpdateCommand(program: Command): void {
  program
    .command('system-update')
    .argument('[nodes...]', 'Update only these nodes (default: all)')
    .description('Install security updates host by host: drain, install, reboot if needed, check')
    .option('--dry-run', 'Look for updates and show the plan; install nothing')
    .option('--all', 'Install all updates, not only security updates')
    .addOption(
      new Option('--reboot <when>', 'When to reboot a host after its update')
        .choices(['if-needed', 'always', 'never'])
        .default('if-needed'),
    )
    .option(
      '--batch <count>',
      'After the first host, update this many at a time: a number, or a share such as 25% (default: 1)',
      batchSize,
    )
    .option('--timeout <duration>', 'Stop if a stage on a host takes longer (default: 20m)', waitingTime)
    .option('--allow-downtime', "Also update hosts whose requests can't go to another node")
    .option('-y, --yes', "Don't ask for confirmation")
    .option('--detach', 'Start the update and return')
    .addHelpText(
      'after',
      '\nShoal itself and versions that the spec pins are never changed. Exits with 7 if a host fails.',
    )
    .action(action(update));
}
