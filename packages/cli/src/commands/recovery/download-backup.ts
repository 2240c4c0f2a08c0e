import { lstat, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type BackupView, fileSha256, messageOf, ShoalError, writeFileAtomic } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';

/** A backup and where it is. */
export type SavedBackup = BackupView & { readonly location: string };

async function fileFor(output: string): Promise<string> {
  if ((await stat(output).catch(() => undefined))?.isDirectory()) {
    return join(output, `shoal-backup-${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}.age`);
  }
  // Renaming the finished file would replace a device or a link.
  if (output === '-' || (await lstat(output).catch(() => undefined))?.isFile() === false) {
    throw new ShoalError('argument-invalid', `--output ${output}: expected a regular file or a folder`);
  }
  return output;
}

/** Saves a new backup to a file or into a folder, and reads it back. Only a complete one replaces a file. */
export async function downloadBackup(
  context: CommandContext,
  client: ControllerClient,
  output: string,
): Promise<SavedBackup> {
  const location = await fileFor(output);
  const received: { backup?: BackupView } = {};
  async function* parts(): AsyncGenerator<Buffer> {
    for await (const { data, backup } of client.watch('backup.download', {}, context.interrupted)) {
      if (backup !== undefined) received.backup = backup;
      yield Buffer.from(data, 'base64');
    }
    if (received.backup === undefined)
      throw new ShoalError('cancelled', 'The backup was interrupted. No file was written');
  }
  await writeFileAtomic(location, parts()).catch((cause: unknown) => {
    if (ShoalError.is(cause)) throw cause;
    const [problem] = messageOf(cause).split(',');
    throw new ShoalError('backup-folder-unusable', `${location} can't be written: ${problem}`, { cause });
  });
  const sha256 = await fileSha256(location);
  if (received.backup?.sha256 !== sha256) {
    throw new ShoalError('backup-damaged', `${location} differs from what the controller sent`, {
      hint: 'Check the disk, and make another backup.',
    });
  }
  await client.call('backup.confirm', { sha256 }).catch((error: unknown) => {
    context.note(`The backup is good, but the controller couldn't record it: ${messageOf(error)}`);
  });
  return { ...received.backup, location };
}
