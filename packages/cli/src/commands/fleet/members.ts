import type { MemberView } from '@shoal/common';
import type { Command } from 'commander';
import { askAgent } from '../../client/agent-socket.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago, type Palette, printable } from '../../terminal/output/text.js';
import { localOption } from '../base/local-option.js';
import { paintStatus } from './node.js';

function memberTable(members: readonly MemberView[], paint: Palette): string {
  const sorted = [...members].sort((a, b) => (a.name < b.name ? -1 : 1));
  return formatTable(sorted, [
    { heading: 'MEMBER', cell: (m) => printable(m.name) },
    { heading: 'STATE', cell: (m) => paintStatus(m.state, paint) },
    { heading: 'ADDRESS', cell: (m) => m.address },
    { heading: 'SINCE', cell: (m) => ago(m.since) },
    {
      heading: 'TAGS',
      cell: (m) =>
        printable(
          Object.entries(m.tags)
            .map(([k, v]) => `${k}=${v}`)
            .join(','),
        ),
    },
  ]);
}

/** `shoal members`: the members of the gossip cluster. */
export function addMembersCommand(program: Command): void {
  program
    .command('members')
    .description(
      "List the members of the gossip, by which hosts detect each other's failures. Shows the controller's view, unless you ask a node (--node) or this host's agent (--local).",
    )
    .option('--node <name>', 'Ask this node, through the controller')
    .addOption(localOption())
    .action(
      action(async (context: CommandContext, flags: { node?: string; local?: string | true }) => {
        const answer =
          flags.local === undefined
            ? await context.withClient((client) =>
                client.call('member.list', flags.node === undefined ? {} : { node: flags.node }),
              )
            : await askAgent<{ members: readonly MemberView[] }>(flags.local, '/members');
        context.show(answer.members, (members) => memberTable(members, context.paint));
      }),
    );
}
