import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';

async function rotate(context: CommandContext, { yes }: { readonly yes?: boolean }): Promise<void> {
  if (!yes) await confirm('Revoke all copies of admin-credentials.json? Scripts that use a copy will fail.');
  const answer = await context.withClient((client) => client.call('controller.rotate-credentials', {}));
  context.show(
    answer,
    ({ file }) => `All copies are revoked. The new file on the controller's host is ${file}\n`,
  );
  context.progress(
    () => 'Restoring an earlier backup would make them valid again, so create a new backup now.\n',
  );
}

/** `shoal controller rotate-credentials`. */
export function addRotateCredentialsCommand(controller: Command): void {
  controller
    .command('rotate-credentials')
    .description("Revoke all copies of admin-credentials.json, and write a new one on the controller's host")
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(rotate));
}
