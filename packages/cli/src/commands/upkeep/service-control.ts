import { listed, type ServiceCommand, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { followMaintenance } from '../../tasks/upgrade/follow-maintenance.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { maintenanceText } from '../../terminal/output/maintenance.js';
import { formatTable } from '../../terminal/output/table.js';
import { printable } from '../../terminal/output/text.js';

const descriptions: Readonly<Record<ServiceCommand, string>> = {
  restart: 'Restart a service, one node after another: drain, restart, check',
  reload:
    "Reload a service's configuration, one node after another. A service that can't reload is restarted.",
  stop: 'Drain and stop a service, and keep it stopped until you start it',
  start: 'Start a stopped service, one node after another',
};

/** `shoal service restart|reload|stop|start|files`. */
export function addServiceControlCommands(service: Command): void {
  for (const [command, description] of Object.entries(descriptions) as [ServiceCommand, string][]) {
    const added = service
      .command(command)
      .argument('<name>', 'The name of the service')
      .argument('[nodes...]', 'Only on these nodes (default: all that have the service)')
      .description(description)
      .option('--detach', "Start, but don't wait for the result")
      .action(
        action((context, name: string, nodes: string[], flags: Flags) =>
          control(context, command, name, nodes, flags),
        ),
      );
    if (command === 'stop') added.option('-y, --yes', "Don't ask before stopping it on all nodes");
  }
  service
    .command('files')
    .argument('<name>', 'The name of the service')
    .argument('[path]', 'The path or name of the file to print; leave it out to list the files')
    .description(
      'List the files that Shoal generates for a service, or print one of them. Secrets are hidden.',
    )
    .option('--node <name>', 'Show the files of this node (default: any node that runs the service)')
    .action(action(showFiles));
}

interface Flags {
  readonly detach?: boolean;
  readonly yes?: boolean;
}

async function control(
  context: CommandContext,
  command: ServiceCommand,
  name: string,
  nodes: string[],
  flags: Flags,
): Promise<void> {
  if (command === 'stop' && nodes.length === 0 && !flags.yes) await confirm(`Stop ${name} on all its nodes?`);
  await context.withClient(async (client) => {
    const run = await client.call('service.control', { name, command, ...(nodes.length > 0 && { nodes }) });
    if (flags.detach) return context.show(run, () => maintenanceText(run, context.paint));
    const ended = await followMaintenance(context, client, run);
    const skipped = ended.nodes.flatMap(({ node, status }) => (status === 'skipped' ? node : []));
    if (skipped.length > 0)
      throw new ShoalError('maintenance-failed', `${ended.title} left out ${listed(skipped, 5)}`);
  });
}

async function showFiles(
  context: CommandContext,
  name: string,
  path: string | undefined,
  flags: { node?: string },
): Promise<void> {
  const { node, files } = await context.withClient((client) =>
    client.call('service.files', { name, ...flags }),
  );
  if (path === undefined) {
    return context.show({ node, files }, () =>
      formatTable(files, [
        { heading: `FILE ON ${node}`, cell: (file) => printable(file.path) },
        { heading: 'MODE', cell: ({ mode }) => mode },
        {
          heading: 'LINES',
          right: true,
          cell: ({ content }) => String(content?.trimEnd().split('\n').length ?? 'hidden'),
        },
      ]),
    );
  }
  const [file, other] = files.filter((one) => one.path === path || one.path.endsWith(`/${path}`));
  if (file?.content === undefined || other !== undefined) {
    const cause =
      file === undefined ? 'has no file' : other ? 'has several files named' : "can't show the file";
    const hint =
      file && !other
        ? 'It may hold a private key, or is too large.'
        : `List them: shoal service files ${name}`;
    throw new ShoalError('service-request-failed', `Service ${name} on ${node} ${cause} ${path}`, { hint });
  }
  context.show(file, ({ content = '' }) => content.split('\n').map(printable).join('\n'));
}
