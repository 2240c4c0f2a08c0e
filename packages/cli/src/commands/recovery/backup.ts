import { formatBytes } from '@shoal/common';
import { dataRows } from '@shoal/common/words';
import type { RestoreResult } from '@shoal/controller';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { backupTable, backupText, dataTable } from '../../terminal/output/backup.js';
import { confirm } from '../../terminal/output/confirm.js';
import { addRunFlags, localUser, type RunFlags, runOptions } from '../base/run-flags.js';
import { downloadBackup, type SavedBackup } from './download-backup.js';
import { addDrillCommand } from './drill.js';

interface OpenFlags extends RunFlags {
  readonly key?: string;
}

/** A large backup can take long to reach its bucket. */
const timeoutMs = 3_600_000;

async function backUp(
  context: CommandContext,
  client: ControllerClient,
  output?: string,
): Promise<SavedBackup> {
  const { destination, isDefault } = (await client.call('status.get', {})).backup ?? {};
  context.progress(() => 'Making and checking a backup ...\n');
  if (output !== undefined || !destination) return downloadBackup(context, client, output ?? '.');
  if (isDefault) {
    // The caller's file is the one that can leave the host. The status reports if the controller's own fails.
    await client.call('backup.create', {}).catch(() => undefined);
    return downloadBackup(context, client, '.');
  }
  const backup = await client.call('backup.create', {});
  return { ...backup, location: `${destination}/${backup.name}` };
}

function savedText(backup: SavedBackup): string {
  return `${backupText(backup)}Saved and checked: ${backup.location} (${formatBytes(backup.bytes)})
Only the backup key opens it (shoal backup key). Keep both off the controller's host.
`;
}

function restoredText({ replaced, configuration, running, files }: RestoreResult): string {
  const lines = [
    `Restored. The replaced data is kept in ${replaced}`,
    ...(configuration === null
      ? []
      : [`The configuration is unchanged. The one from the backup is ${configuration}`]),
    ...(files?.uploads ? [`Uploaded releases restored: ${files.uploads}`] : []),
    ...(files?.images
      ? [`Add each image in ${files.images}/names.txt again, with: shoal image add FILE --name NAME`]
      : []),
    'Users, passwords and join tokens are as in the backup. If you changed or removed any since, do it again.',
    "API tokens are suspended. For each one that you haven't revoked since, run: shoal api-token resume NAME",
    'If you revoked admin-credentials.json since, run again: shoal controller rotate-credentials',
    running
      ? 'The controller is running with the restored data. Check the nodes: shoal status'
      : "The controller isn't running. Start it: systemctl start shoal-controller",
    'If the controller had another address before, then run: shoal controller take-over',
  ];
  return `${lines.join('\n')}\n`;
}

function addOpenFlags(command: Command): Command {
  return addRunFlags(command, '/etc/shoal/controller.yaml')
    .argument(
      '<file>',
      'A backup file, a name from "shoal backup ls", "latest" for the newest of those, or a copy of the data directory',
    )
    .option(
      '--key <file>',
      "Decrypt the backup with the key in this file (default: the key of this host's controller)",
    );
}

function addRestoreCommand(program: Command): void {
  addOpenFlags(program.command('restore'))
    .description("Replace the data of this host's controller with a backup")
    .option('--force', 'Restore the backup even if it is from another cluster or a newer version of Shoal')
    .option('-y, --yes', "Don't ask for confirmation")
    .action(
      action(async (context, backup: string, flags: OpenFlags & { force?: boolean; yes?: boolean }) => {
        const { restoreBackup } = await import('@shoal/controller');
        const result = await restoreBackup({
          ...runOptions(flags),
          backup,
          keyFile: flags.key,
          force: flags.force === true,
          by: localUser(),
          confirm: async (content, where) => {
            context.progress(() => backupText(content));
            if (flags.yes !== true) await confirm(`Replace the data in ${where} with this backup?`);
            context.progress(() => 'Restoring ...\n');
          },
        });
        context.show(result, restoredText);
      }),
    );
}

/** `shoal backup`, its subcommands, and `shoal restore`. */
export function addBackupCommands(program: Command): void {
  const command = program
    .command('backup')
    .description("Make an encrypted backup of the controller's data")
    .option(
      '-o, --output <file>',
      'Write the backup to this file or folder (default: the folder or bucket that is set for backups, or else the current folder)',
    )
    .action(
      action(async (context, { output }: { output?: string }) => {
        context.show(
          await context.withClient((client) => backUp(context, client, output), { timeoutMs }),
          savedText,
        );
      }),
    );
  command
    .command('key')
    .description(
      "Print the secret key that decrypts backups. Keep a copy outside the controller's host: without the key, no backup can be restored.",
    )
    .action(
      action(async (context) => {
        const answer = await context.withClient((client) => client.call('backup.key', {}));
        context.show(
          answer,
          ({ key }) => `# Opens Shoal's backups. Keep it secret, and off the controller's host.\n${key}\n`,
        );
      }),
    );
  command
    .command('ls')
    .description('List the backups in the configured folder or bucket')
    .action(
      action(async (context) => {
        const { backups, destination } = await context.withClient((client) => client.call('backup.list', {}));
        context.show(backups, () =>
          backups.length === 0 ? `No backups in ${destination}\n` : backupTable(backups),
        );
      }),
    );
  command
    .command('status')
    .description('List all data in the cluster, with its last backup and its last restore drill')
    .action(
      action(async (context) => {
        context.show(
          dataRows(await context.withClient((client) => client.call('status.get', {}))),
          dataTable,
        );
      }),
    );
  addDrillCommand(command);
  addOpenFlags(command.command('verify'))
    .description('Decrypt a backup and check it, without changing anything')
    .action(
      action(async (context, backup: string, flags: OpenFlags) => {
        const { verifyBackup } = await import('@shoal/controller');
        const content = await verifyBackup({ ...runOptions(flags), backup, keyFile: flags.key });
        context.show(content, () => `${backupText(content)}The backup is complete and undamaged.\n`);
      }),
    );
  addRestoreCommand(program);
}
