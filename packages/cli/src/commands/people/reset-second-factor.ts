import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';

async function reset(context: CommandContext, name: string, { yes }: { yes?: boolean }): Promise<void> {
  if (!yes) await confirm(`Remove the second factor of ${name}? Anyone with their password can then log in.`);
  const result = await context.withClient((client) => client.call('user.reset-second-factor', { name }));
  context.show(result, ({ name, hadFactor }) =>
    hadFactor
      ? `removed the second factor of ${name} and ended their sessions\n`
      : `${name} has no second factor\n`,
  );
  if (result.isRequired && !context.json) context.note('They must set one up at their next login.');
}

/** `shoal user reset-second-factor`. */
export function addResetSecondFactor(user: Command): void {
  user
    .command('reset-second-factor')
    .argument('<name>', "The user's name")
    .description("Remove a user's authenticator app, passkeys and recovery codes")
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(reset));
}
