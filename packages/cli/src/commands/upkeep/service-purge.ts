import { formatBytes, listed, type NodeLeftoversView, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { formatTable } from '../../terminal/output/table.js';
import { printable } from '../../terminal/output/text.js';

/** Longer than the controller waits for a node, ms. */
const timeoutMs = 11 * 60_000;

/** `shoal service purge`. */
export function addServicePurgeCommand(service: Command): void {
  service
    .command('purge')
    .argument('<name>', 'The name of the removed service')
    .argument('[nodes...]', 'Only on these nodes')
    .description(
      'Delete the files and data that a removed service left on nodes. The command lists them first, and asks.',
    )
    .option('--dry-run', 'Only list what would be deleted')
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(purge));
}

async function purge(
  context: CommandContext,
  name: string,
  named: string[],
  { dryRun = false, yes = false }: { readonly dryRun?: boolean; readonly yes?: boolean },
): Promise<void> {
  const { nodes } = await context.withClient(
    (client) => client.call('service.leftovers', { name, ...(named.length > 0 && { nodes: named }) }),
    { timeoutMs },
  );
  if (!context.json) context.print(leftoversText(name, nodes));
  const requests = nodes.flatMap(({ node, leftovers: all }) => {
    const leftovers = all.flatMap((one) => (one.kept === undefined ? one.name : []));
    return dryRun || leftovers.length === 0 ? [] : { name, node, leftovers };
  });
  if (requests.length > 0 && !yes) {
    if (context.json && process.stdin.isTTY) context.note(leftoversText(name, nodes).trimEnd());
    await confirm(
      `Delete this on ${listed(
        requests.map(({ node }) => node),
        5,
      )}? It can't be undone.`,
    );
  }
  for (const request of requests) {
    await context.withClient((client) => client.call('service.purge', request), { timeoutMs });
    context.progress(() => `Deleted on ${request.node}.\n`);
  }
  context.show({ nodes, purged: requests.map(({ node }) => node) }, () => '');
  const problems = nodes.flatMap(({ problem }) => problem ?? []);
  if (problems.length > 0)
    throw new ShoalError('service-request-failed', `Not all nodes were checked: ${listed(problems, 5)}`, {
      hint: 'Repeat the command for them later.',
    });
}

function leftoversText(name: string, nodes: readonly NodeLeftoversView[]): string {
  const rows = nodes.flatMap(({ node, leftovers }) => leftovers.map((one) => ({ node, ...one })));
  if (rows.length === 0) return nodes.length === 0 ? `Found nothing of ${name}.\n` : '';
  return formatTable(rows, [
    { heading: 'NODE', cell: ({ node }) => node },
    { heading: 'KIND', cell: ({ kind }) => kind },
    { heading: 'NAME', cell: (row) => printable(row.name) },
    { heading: 'SIZE', right: true, cell: ({ bytes }) => (bytes === undefined ? '-' : formatBytes(bytes)) },
    { heading: 'PURGE', cell: ({ kept }) => (kept === undefined ? 'delete' : `keep: ${printable(kept)}`) },
  ]);
}
