import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';

async function reset(context: CommandContext, { yes }: { readonly yes?: boolean }): Promise<void> {
  if (!yes)
    await confirm('Create a link for a new admin? If there is only one user, that user is removed now.');
  const answer = await context.withClient((client) => client.call('console.reset', {}));
  if (!context.json)
    context.note(
      'Open this link to create an admin, or to replace the user whose name you enter. It works once.',
    );
  context.show(answer, ({ url }) => `${url}\n`);
}

/** `shoal console reset`. */
export function addConsoleCommands(program: Command): void {
  program
    .command('console')
    .description('Regain access to the web console')
    .command('reset')
    .description(
      'Print a one-time link that creates an admin, for when no admin can log in. If the cluster has only one user, that user is removed. If it has several, they are kept, except one whose name you enter again.',
    )
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(reset));
}
