import { userInfo } from 'node:os';
import { type Ban, checkOwnAddress, type OperationInput, type OperationOutput } from '@shoal/common';
import type { Command } from 'commander';
import { askAgent } from '../../client/agent-socket.js';
import { sshClientAddress } from '../../client/ssh-client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago, left, localTime, printable, warningText } from '../../terminal/output/text.js';
import { localOption } from '../base/local-option.js';

interface Flags {
  readonly local?: string | true;
  readonly for?: string;
  readonly reason?: string;
  readonly force?: boolean;
}

function banTable(bans: readonly Ban[]): string {
  return formatTable(bans, [
    { heading: 'NETWORK', cell: ({ network }) => network },
    { heading: 'SINCE', cell: ({ decidedAt }) => ago(decidedAt) },
    { heading: 'LEFT', cell: ({ until }) => left(until) },
    { heading: 'BY', cell: ({ by }) => printable(by) },
    { heading: 'REASON', cell: ({ reason }) => printable(reason) },
  ]);
}

/** An agent only knows its own services. */
function warnIfUnenforced(context: CommandContext, flags: Flags, enforcedBy: readonly string[]): void {
  if (enforcedBy.length > 0 || flags.local !== undefined) return;
  const text =
    'Bans have no effect yet. Add a service with the blueprint blocklist to the nodes of your load balancers.';
  context.note(warningText(text, context.paint).trimEnd());
}

const localUser = (): string => process.env['SUDO_USER'] ?? userInfo().username;

async function list(context: CommandContext, network: string | undefined, flags: Flags): Promise<void> {
  const input = network === undefined ? {} : { network };
  const { bans, enforcedBy } = await (flags.local === undefined
    ? context.withClient((client) => client.call('ban.list', input))
    : askAgent<OperationOutput<'ban.list'>>(flags.local, `/bans?${new URLSearchParams(input)}`));
  context.show(bans, banTable);
  if (bans.length > 0) warnIfUnenforced(context, flags, enforcedBy);
}

async function add(context: CommandContext, networks: string[], flags: Flags): Promise<void> {
  const { for: duration = '4h', reason = '', force = false } = flags;
  // The controller only sees the host that the operator is logged in to.
  if (!force) checkOwnAddress(networks, await sshClientAddress());
  const input: OperationInput<'ban.add'> = { networks, duration, reason, force };
  const { bans, enforcedBy } = await (flags.local === undefined
    ? context.withClient((client) => client.call('ban.add', input))
    : askAgent<OperationOutput<'ban.add'>>(flags.local, '/bans/add', { ...input, by: localUser() }));
  context.show(bans, (all) =>
    all.map((ban) => `banned ${ban.network} until ${localTime(ban.until)}\n`).join(''),
  );
  warnIfUnenforced(context, flags, enforcedBy);
}

async function remove(context: CommandContext, networks: string[], { local }: Flags): Promise<void> {
  const answer = await (local === undefined
    ? context.withClient((client) => client.call('ban.remove', { networks }))
    : askAgent<OperationOutput<'ban.remove'>>(local, '/bans/remove', { networks, by: localUser() }));
  context.show(answer, ({ removed, remaining }) => {
    const others = remaining.length === 0 ? '' : `\nThese bans overlap, and stay:\n${banTable(remaining)}`;
    return removed.map((network) => `removed the ban of ${network}\n`).join('') + others;
  });
}

/** `shoal ban ls|add|rm`. */
export function addBanCommands(program: Command): void {
  const ban = program.command('ban').description('Block clients on all load balancers');
  ban
    .command('ls')
    .argument('[address]', 'An IP address or a network (default: list all bans)')
    .description('List the bans, or those that overlap an address or network')
    .addOption(localOption())
    .action(action(list));
  ban
    .command('add')
    .argument('<address...>', 'IP addresses, or networks in CIDR notation')
    .description('Block addresses or networks, such as 192.0.2.0/24')
    .option('--for <duration>', 'How long the ban lasts, at most 90d (default: 4h)')
    .option('--reason <text>', 'Record why the client is blocked; "shoal ban ls" shows the text')
    .option('--force', 'Add the ban even if it covers your own address')
    .addOption(localOption())
    .action(action(add));
  ban
    .command('rm')
    .argument('<address...>', 'IP addresses, or networks in CIDR notation')
    .description('End bans before they expire')
    .addOption(localOption())
    .action(action(remove));
}
