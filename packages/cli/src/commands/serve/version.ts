import { version } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';

/** `shoal version`. */
export function addVersionCommand(program: Command): void {
  program
    .command('version')
    .description('Show the versions of Shoal and Node.js')
    .action(
      action(async (context: CommandContext) => {
        context.show(
          { shoal: version, node: process.versions.node },
          (v) => `shoal ${v.shoal} (node ${v.node})\n`,
        );
      }),
    );
}
