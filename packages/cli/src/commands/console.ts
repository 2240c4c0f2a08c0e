import type { Command } from 'commander';
import { action, type CommandContext } from '../context.js';
import { confirm } from '../output/confirm.js';

async function reset(context: CommandContext, { yes }: { readonly yes?: boolean }): Promise<void> {
  if (!yes) await confirm("Remove the console's administrator and end all sessions?");
  const answer = await context.withClient((client) => client.call('console.reset', {}));
  if (!context.json) context.note('Open this link to create the administrator again. It works once.');
  context.show(answer, ({ url }) => `${url}\n`);
}

/** `shoal console reset`. */
export function addConsoleCommands(program: Command): void {
  program
    .command('console')
    .description('Regain access to the web console')
    .command('reset')
    .description("Replace a lost password: remove the console's administrator and print a new first-run link")
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(reset));
}
