import { formatBytes, listed, parseDuration, ShoalError, shortUpload, type UploadView } from '@shoal/common';
import type { Command } from 'commander';
import type { Selection } from '../../tasks/uploads/list-folder.js';
import type { Release } from '../../tasks/uploads/pack-release.js';
import { sendRelease } from '../../tasks/uploads/send-release.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { collect } from '../../terminal/output/arguments.js';
import { formatTable } from '../../terminal/output/table.js';
import { localTime, warningText } from '../../terminal/output/text.js';
import { withProgressLine } from '../../terminal/progress-line.js';

/** The last call also waits for the copies on other controllers. */
const timeoutMs = 300_000;

/** Adds the arguments and options of a command that uploads. */
export function withUploadArguments(
  command: Command,
  service = 'A service with the blueprint app, nginx or keycloak',
): Command {
  return command
    .argument('<service>', service)
    .argument('<path>', 'A folder, an archive (.tar.gz, .tgz, .tar, .zip), or a single file such as a jar')
    .option(
      '--exclude <glob>',
      "Don't upload files of the folder that match this pattern; .git, .env* and specs are left out by default; can be repeated",
      collect,
    )
    .option(
      '--include <glob>',
      'Upload matching files even though they are excluded, such as .env.production; can be repeated',
      collect,
    );
}

/** Runs `use` with the packed release. */
export async function withRelease(
  context: CommandContext,
  { service, path, ...selection }: Selection & { readonly service: string; readonly path: string },
  use: (release: Release) => Promise<void>,
): Promise<void> {
  // Other commands start faster without its libraries.
  const { packRelease } = await import('../../tasks/uploads/pack-release.js');
  const release = await withProgressLine(
    context,
    (done, total) => `packed ${done} of ${total} files and folders`,
    (report) => packRelease(service, path, selection, report),
  );
  if (release.skipped.length > 0) context.progress(() => `left out ${listed(release.skipped, 5)}\n`);
  await use(release).finally(() => release.file.close());
}

/** Uploads with progress. */
export async function upload(context: CommandContext, release: Release): ReturnType<typeof sendRelease> {
  const sent = await withProgressLine(
    context,
    (done, total) => `uploaded ${formatBytes(done)} of ${formatBytes(total)} as ${release.name}`,
    (report) => context.withClient((client) => sendRelease(client, release, report), { timeoutMs }),
  );
  for (const warning of sent.warnings) context.progress((paint) => `${warningText(warning, paint)}\n`);
  return sent;
}

function add(context: CommandContext, service: string, path: string, flags: Selection): Promise<void> {
  return withRelease(context, { ...flags, service, path }, async (release) => {
    const { sha256, bytes, skipped } = release;
    const sent = await upload(context, release);
    context.progress(
      () => `If ${service} downloads this file, its nodes can now get it from the controller.\n`,
    );
    context.progress(() => `To roll it out as a release, set services.${service}.params.upload to:\n`);
    context.show({ ...sent, service, sha256, bytes, skipped }, ({ reference }) => `${reference}\n`);
  });
}

function useOf({ inUse, revision, expiresAt }: UploadView): string {
  if (expiresAt !== undefined) return `unused, kept until ${localTime(expiresAt)}`;
  return `revision ${revision}${inUse ? ', in use' : ''}`;
}

async function list(context: CommandContext, service: string | undefined): Promise<void> {
  const { uploads, unfinishedBytes } = await context.withClient((client) =>
    client.call('upload.list', service ? { service } : {}),
  );
  context.show(uploads, () =>
    formatTable(uploads, [
      { heading: 'UPLOAD', cell: ({ reference }) => (context.verbose ? reference : shortUpload(reference)) },
      { heading: 'SIZE', cell: ({ bytes }) => formatBytes(bytes), right: true },
      { heading: 'UPLOADED', cell: ({ uploadedAt }) => localTime(uploadedAt) },
      { heading: 'BY', cell: ({ uploadedBy }) => uploadedBy },
      { heading: 'COPIES', cell: ({ copies }) => String(copies), right: true },
      { heading: 'USE', cell: useOf },
    ]),
  );
  if (unfinishedBytes)
    context.progress(
      () =>
        `Unfinished uploads use ${formatBytes(unfinishedBytes)}. They are removed after a day, or when their space is needed.\n`,
    );
}

function named(uploads: readonly UploadView[], word: string): UploadView {
  const [found, other] = uploads.filter(
    ({ reference }) => word === reference || word === shortUpload(reference),
  );
  if (found !== undefined && other === undefined) return found;
  throw new ShoalError('upload-missing', `There is ${found ? 'more than one' : 'no'} upload "${word}"`, {
    hint: 'List them: shoal upload ls',
  });
}

async function remove(
  context: CommandContext,
  words: string[],
  { olderThan, force = false }: { readonly olderThan?: string; readonly force?: boolean },
): Promise<void> {
  if ((olderThan === undefined) === (words.length === 0))
    throw new ShoalError('argument-invalid', 'Expected either uploads or --older-than');
  const before = olderThan === undefined ? 0 : Date.now() - parseDuration(olderThan);
  await context.withClient(async (client) => {
    const { uploads } = await client.call('upload.list', {});
    const old = uploads.filter(
      (one) => one.uploadedAt < before && !one.inUse && (force || one.revision === 0),
    );
    const chosen = [...new Set(words.map((word) => named(uploads, word))), ...old];
    for (const { service, sha256, reference, bytes } of chosen) {
      await client.call('upload.remove', { service, sha256, force });
      if (!context.json) context.print(`Removed ${shortUpload(reference)} (${formatBytes(bytes)}).\n`);
    }
    context.show(chosen, () => (chosen.length === 0 ? 'Nothing to remove.\n' : ''));
  });
}

/** `shoal upload`. */
export function addUploadCommands(program: Command): void {
  const command = program.command('upload').description('Store releases without rolling them out');
  withUploadArguments(command.command('add'), 'The service that will use the upload')
    .description(
      'Upload a release without rolling it out. Set the printed reference as the service\'s parameter "upload". You can also upload a file that nodes can\'t download themselves.',
    )
    .action(action(add));
  command
    .command('ls')
    .description('List uploads and the revisions that use them; --verbose shows whole references')
    .argument('[service]', 'List only the uploads of this service')
    .action(action(list));
  command
    .command('rm')
    .description('Remove uploads, but never one that nodes run or that an undo needs')
    .argument('[upload...]', 'References of uploads, as "shoal upload ls" shows them')
    .option('--older-than <duration>', 'Remove all uploads that are older than this, such as 30d')
    .option(
      '--force',
      'Also remove uploads that earlier revisions use; those revisions can then no longer be restored',
    )
    .action(action(remove));
}
