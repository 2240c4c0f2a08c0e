import {
  type FirewallView,
  formatDuration,
  listed,
  type OperationOutput,
  type ServiceFirewallView,
} from '@shoal/common';
import type { Command } from 'commander';
import { askAgent } from '../../client/agent-socket.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago, type Palette, printable, warningText } from '../../terminal/output/text.js';
import { localOption } from '../base/local-option.js';

function stateText({ state, closesInMs, visitors }: ServiceFirewallView): string {
  if (state !== 'recording' || !closesInMs || visitors.some(({ outcome }) => outcome === 'recorded'))
    return state;
  return `closes in ${formatDuration(closesInMs)}`;
}

function firewallText({ services, problems }: FirewallView, paint: Palette): string {
  if (services.length === 0) return 'No services are running.\n';
  const cell = (values: readonly (string | number)[]): string =>
    printable(listed(values.map(String), 6)) || '-';
  const table = formatTable(services, [
    { heading: 'SERVICE', cell: ({ service }) => service },
    { heading: 'STATE', cell: stateText },
    { heading: 'PUBLIC', cell: ({ publicPorts }) => cell(publicPorts) },
    { heading: 'CLOSED', cell: ({ closedPorts }) => cell(closedPorts) },
    { heading: 'ADMITS', cell: ({ admits }) => cell(admits) },
    { heading: 'SCANS', cell: ({ scans }) => String(scans) },
  ]);
  // Scanners would bury the rest. They are listed for a single service, since one of them may be an office.
  const visits = services.flatMap(({ service, visitors }) =>
    visitors
      .filter(({ isInternet, outcome }) => !isInternet || outcome === 'recorded' || services.length === 1)
      .map(({ client, port, outcome, lastAt, remedy }) =>
        printable(`${service} ${outcome} ${client} at ${port}, ${ago(lastAt)}.`).concat(
          `\n  To admit it: ${printable(remedy)}\n`,
        ),
      ),
  );
  const warnings = problems.map((text) => `${warningText(text, paint).trimEnd()}\n`);
  return [table, visits.join(''), warnings.join('')].filter(Boolean).join('\n');
}

async function show(context: CommandContext, service: string | undefined): Promise<void> {
  const input = { fresh: true, ...(service !== undefined && { service }) };
  context.show(await context.withClient((client) => client.call('firewall.get', input)), (view) =>
    firewallText(view, context.paint),
  );
}

async function close(
  context: CommandContext,
  services: string[],
  { local }: { local?: string | true },
): Promise<void> {
  const answer = await (local === undefined
    ? context.withClient((client) => client.call('firewall.close', { services }))
    : askAgent<OperationOutput<'firewall.close'>>(local, '/firewall/close', { services }));
  context.show(answer, ({ closed }) =>
    closed.length === 0
      ? 'Nothing was recording.\n'
      : `Undeclared clients are now refused by ${closed.join(', ')}.\n`,
  );
}

/** `shoal firewall show|close`. */
export function addFirewallCommand(program: Command): void {
  const firewall = program
    .command('firewall')
    .description(
      'Show who may connect to each service, and who was refused. The rules follow from the spec.',
    );
  firewall
    .command('show', { isDefault: true })
    .argument('[service]', 'Only this service (default: all)')
    .description('Show public and closed ports, and each undeclared client with the line that would admit it')
    .action(action(show));
  firewall
    .command('close')
    .argument('[service...]', 'Only these services (default: all)')
    .description('Refuse undeclared clients now, instead of only recording them')
    .addOption(localOption())
    .action(action(close));
}
