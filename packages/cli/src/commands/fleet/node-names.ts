import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { printable } from '../../terminal/output/text.js';

/** The controller waits for the node to return, ms. */
const timeoutMs = 120_000;

async function rename(context: CommandContext, name: string, newName: string): Promise<void> {
  const renamed = await context.withClient((client) => client.call('node.rename', { name, newName }), {
    timeoutMs,
  });
  context.show(renamed, () => `renamed ${name} to ${newName}\n`);
  if (context.json) return;
  if (renamed.revision !== null)
    context.note(
      `Revision ${renamed.revision} has the new name. Change it in your own copy of the spec too: shoal revision diff`,
    );
  for (const warning of renamed.warnings)
    context.note(`${context.paint.warn('warning:')} ${printable(warning)}`);
}

async function readdress(context: CommandContext, name: string, address: string): Promise<void> {
  if (!context.json) context.note('Trying the address. This takes a few seconds.');
  const result = await context.withClient((client) => client.call('node.readdress', { name, address }), {
    timeoutMs,
  });
  const before = result.previous === result.address ? 'as before' : `before: ${result.previous}`;
  context.show(result, () => `${printable(`${name} announces ${result.address} (${before})`)}\n`);
}

/** `shoal node rename|readdress`. */
export function addNameCommands(node: Command): void {
  node
    .command('rename')
    .argument('<name>', 'The name of the node')
    .argument('<new-name>', 'Its new name')
    .description('Rename a node, also in the spec. Its services keep running')
    .action(action(rename));
  node
    .command('readdress')
    .argument('<name>', 'The name of the node')
    .argument('<address>', 'An IP address, or "auto" to let the node choose')
    .description('Change the IP address at which other nodes and load balancers reach a node')
    .action(action(readdress));
}
