import { setTimeout as delay } from 'node:timers/promises';
import { type NetworkView, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { waitingTime } from '../../terminal/output/arguments.js';
import { noticeLine } from '../../terminal/output/notice-line.js';
import { formatTable } from '../../terminal/output/table.js';
import { type Palette, printable } from '../../terminal/output/text.js';

const turningOn: Readonly<Record<string, string>> = {
  off: 'waiting to try the tunnels',
  trial: 'trying the tunnels',
  moved: 'moving the traffic into the tunnels',
  on: 'waiting for all nodes to refuse plain text',
};
const turningOff: Readonly<Record<string, string>> = {
  on: 'waiting to accept plain text again',
  moved: 'accepting plain text again',
  trial: 'moving the traffic out of the tunnels',
  off: 'removing the tunnels',
};

function stateText({ encryption, phase, isSettled }: NetworkView): string {
  if (encryption === 'wireguard')
    return isSettled
      ? 'Traffic between nodes is encrypted.'
      : `Not encrypted yet: ${turningOn[phase] ?? phase}.`;
  if (!isSettled) return `Turning encryption off: ${turningOff[phase] ?? phase}.`;
  return encryption === 'external'
    ? 'The spec says that your own network encrypts the traffic between nodes.'
    : "Shoal doesn't encrypt the traffic between nodes.";
}

const stateLines = (view: NetworkView): string =>
  [stateText(view), ...view.obstacles.map((text) => `  ${printable(text)}`)].join('\n');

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

/** Also waits while the controller restarts. */
async function settled(context: CommandContext, timeoutMs: number): Promise<NetworkView> {
  const signal = context.interrupted;
  const end = performance.now() + timeoutMs;
  let printed = '';
  return context.withClient(async (client) => {
    while (!signal.aborted && performance.now() < end) {
      const view = await client.call('network.get', {}).catch((error: unknown) => {
        if (ShoalError.from(error).code !== 'unavailable') throw error;
      });
      if (view?.isSettled) return view;
      const text = view ? stateLines(view) : 'The controller is unreachable. Waiting for it ...';
      if (text !== printed) context.progress(() => `${text}\n`);
      printed = text;
      await delay(500, undefined, { signal }).catch(() => {});
    }
    const hint = 'It continues by itself. To keep watching: shoal network --wait';
    if (context.interrupted.aborted) throw new ShoalError('watch-interrupted', 'Stopped watching', { hint });
    throw new ShoalError(
      'wait-timeout',
      `Stopped watching after ${timeoutMs / 1000} s. ${printed.replaceAll('\n ', '')}`,
      { hint },
    );
  });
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
        const view = flags.wait
          ? await settled(context, flags.timeout ?? 600_000)
          : await context.withClient((client) => client.call('network.get', {}));
        context.show(view, (one) => networkText(one, context.paint));
      }),
    );
}
