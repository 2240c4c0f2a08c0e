import type { NetworkView } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { waitingTime } from '../../terminal/output/arguments.js';
import { noticeLine } from '../../terminal/output/notice-line.js';
import { formatTable } from '../../terminal/output/table.js';
import { type Palette, printable } from '../../terminal/output/text.js';
import { followNetwork, stateLines } from './follow-network.js';

function networkText(view: NetworkView, paint: Palette): string {
  const others = view.nodes.length - 1;
  const table = formatTable(view.nodes, [
    { heading: 'NODE', cell: ({ name }) => name },
    { heading: 'SITE', cell: ({ site }) => site },
    { heading: 'ADDRESS', cell: ({ address }) => printable(address) || '-' },
    { heading: 'PRIVATE', cell: ({ privateAddress }) => printable(privateAddress) || '-' },
    {
      heading: 'TUNNEL',
      cell: ({ connected, implementation }) => (connected ? printable(implementation) || '-' : 'offline'),
    },
    {
      heading: 'REACHES',
      cell: ({ implementation, reached }) => (implementation ? `${reached} of ${others}` : '-'),
    },
  ]);
  const exposure = view.exposure.map((notice) => `${noticeLine(notice, paint)}\n`).join('');
  return [`${stateLines(view)}\n`, view.nodes.length > 0 && table, exposure].filter(Boolean).join('\n');
}

/** `shoal network`. */
export function addNetworkCommand(program: Command): void {
  program
    .command('network')
    .description(
      'Show whether the traffic between nodes is encrypted, how well the tunnels work, and what is exposed. The setting is "network" in the spec.',
    )
    .option('--wait', 'Wait until encryption is completely on or off')
    .option('--timeout <duration>', 'Stop waiting after this time (default: 10m)', waitingTime)
    .action(
      action(async (context: CommandContext, flags: { wait?: boolean; timeout?: number }) => {
        const view = await context.withClient((client) =>
          flags.wait
            ? followNetwork(context, client, { timeoutMs: flags.timeout ?? 600_000 })
            : client.call('network.get', {}),
        );
        context.show(view, (one) => networkText(one, context.paint));
      }),
    );
}
