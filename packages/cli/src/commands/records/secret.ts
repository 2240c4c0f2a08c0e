import { type SecretView, validateSecretName, validateSecretValue } from '@shoal/common';
import type { Command } from 'commander';
import { action } from '../../terminal/context.js';
import { lineEndNote, readSecret } from '../../terminal/output/read-secret.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago } from '../../terminal/output/text.js';

function usersOf({ usedBy }: SecretView): string {
  return usedBy.map(({ service, nodes }) => `${service} (${nodes.join(', ')})`).join(', ');
}

function secretTable(secrets: readonly SecretView[]): string {
  return formatTable(secrets, [
    { heading: 'NAME', cell: (s) => s.name },
    { heading: 'VERSION', cell: (s) => (s.isPending ? `${s.version} (not applied)` : s.version) },
    { heading: 'SET', cell: (s) => ago(s.createdAt) },
    { heading: 'BY', cell: (s) => s.createdBy },
    { heading: 'USED BY', cell: usersOf },
  ]);
}

/** `shoal secret set|ls|rm|recipient`. */
export function addSecretCommands(program: Command): void {
  const secret = program
    .command('secret')
    .description('Manage secrets, the values that specs refer to as { secret: NAME }; no command shows them');
  secret
    .command('set')
    .argument('<name>', 'The name that specs use in { secret: NAME }')
    .description('Set the value of a secret, from standard input, a file, or a hidden prompt')
    .option('--file <file>', 'Read the value from this file, unchanged')
    .action(
      action(async (context, name: string, flags: { file?: string }) => {
        validateSecretName(name);
        const value = await readSecret(name, flags.file);
        validateSecretValue(name, value);
        const set = await context.withClient((client) => client.call('secret.set', { name, value }));
        context.show(
          set,
          (s) => `secret ${s.name} ${s.isUnchanged ? 'unchanged' : 'set'}, version ${s.version}\n`,
        );
        const note = flags.file === undefined ? undefined : lineEndNote(name, value, flags.file);
        if (!context.json && note !== undefined) context.note(note);
        if (!context.json && set.isPending) {
          // The secret is set, so a failure here must not end the command.
          const git = await context.withClient((client) => client.call('git.get', {})).catch(() => undefined);
          const applyAgain =
            git?.source?.paused === null ? 'shoal git retry' : 'shoal revision show | shoal apply -';
          context.note(
            `The old value is still used by ${usersOf(set)}. To roll out the new one: ${applyAgain}`,
          );
        }
      }),
    );
  secret
    .command('ls')
    .description('List secrets, their versions, who set them, and which services use them')
    .action(
      action(async (context) => {
        const answer = await context.withClient((client) => client.call('secret.list', {}));
        context.show(answer.secrets, secretTable);
      }),
    );
  secret
    .command('recipient')
    .description("Print the cluster's public age key, to encrypt files of secrets with sops")
    .action(
      action(async (context) => {
        const answer = await context.withClient((client) => client.call('secret.recipient', {}));
        context.show(answer, ({ recipient }) => `${recipient}\n`);
      }),
    );
  secret
    .command('rm')
    .argument('<name>', 'The name that specs use in { secret: NAME }')
    .description('Remove a secret and all its values; fails while the newest revision uses it')
    .option('--force', "Remove it even if it is in use; nodes that have it keep working, others can't get it")
    .action(
      action(async (context, name: string, flags: { force?: boolean }) => {
        const input = { name, force: flags.force === true };
        const removed = await context.withClient((client) => client.call('secret.remove', input));
        context.show(removed, (r) => `removed ${r.name}\n`);
        if (!context.json && removed.revisions.length > 0) {
          context.note(
            `These revisions use the secret and can't be restored any more: ${removed.revisions.join(', ')}`,
          );
        }
      }),
    );
}
