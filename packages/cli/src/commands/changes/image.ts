import {
  formatBytes,
  formatImageReference,
  type ImageView,
  imagesDirectory,
  isCurrentImage,
  messageOf,
  parseImageReference,
  readImages,
  ShoalError,
  type StoredImage,
} from '@shoal/common';
import type { Command } from 'commander';
import { addImages, removeImages } from '../../tasks/images/change-images.js';
import { namedImages, refuseNeeded, shortId } from '../../tasks/images/choose-images.js';
import { interruptible, noteOtherControllers, ownsRepository } from '../../tasks/packages/locked-change.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { localTime } from '../../terminal/output/text.js';

interface RemoveFlags {
  readonly unused?: boolean;
  readonly force?: boolean;
}

function fullName(text: string): string {
  const reference = parseImageReference(text);
  if (reference !== undefined && reference.digest === undefined) return formatImageReference(reference);
  throw new ShoalError(
    'argument-invalid',
    `Expected a name in lower case like example.com/app:1.4, found "${text}"`,
  );
}

async function directoryToChange(context: CommandContext): Promise<string> {
  if (await ownsRepository(context)) return imagesDirectory();
  throw new ShoalError(
    'image-command-impossible',
    "Only root on the controller's host can change its images",
    {
      hint: 'Run it there with sudo.',
    },
  );
}

function lines(verb: string, images: readonly StoredImage[]): string {
  return images
    .map(
      (one) => `${verb} ${one.name} for ${one.architecture} (${shortId(one)}, ${formatBytes(one.bytes)}).\n`,
    )
    .join('');
}

async function add(
  context: CommandContext,
  paths: string[],
  flags: { readonly name?: string },
): Promise<void> {
  if (paths.includes('-') && process.stdin.isTTY)
    throw new ShoalError('argument-invalid', 'Expected an archive on standard input, found a terminal');
  const added = await addImages(paths, await directoryToChange(context), {
    name: flags.name,
    signal: context.interrupted,
    onProgress: (line) => context.progress(() => `${line}\n`),
  });
  context.show(added, () => lines('Added', added));
  context.progress(() => 'To roll it out, use that name in your spec.\n');
  await noteOtherControllers(context, 'images');
}

function use({ usedBy, revisions }: ImageView): string {
  if (usedBy.length > 0) return usedBy.join(', ');
  return revisions.length > 0 ? `revision ${revisions.join(', ')}` : '-';
}

async function listed(context: CommandContext): Promise<readonly ImageView[]> {
  return (await context.withClient((client) => client.call('image.list', {}))).images;
}

async function list(context: CommandContext): Promise<void> {
  const images = (await listed(context)).toReversed().sort((a, b) => a.name.localeCompare(b.name, 'en'));
  context.show(images, () =>
    formatTable(images, [
      { heading: 'NAME', cell: (one) => (one.current ? one.name : `${one.name} (replaced)`) },
      { heading: 'PROCESSOR', cell: (one) => one.architecture },
      { heading: 'ID', cell: shortId },
      { heading: 'SIZE', cell: (one) => formatBytes(one.bytes), right: true },
      { heading: 'ADDED', cell: (one) => localTime(one.addedAt) },
      { heading: 'USED BY', cell: use },
    ]),
  );
}

/** This host's images. The leader knows which are in use, but it may be another host. */
async function withUse(context: CommandContext, directory: string, isAsked: boolean): Promise<ImageView[]> {
  const known = await (isAsked ? listed(context) : Promise.resolve([])).catch((error: unknown) => {
    throw new ShoalError(
      'image-command-impossible',
      `Can't check which images are in use: ${messageOf(error)}`,
      {
        hint: 'Nothing was removed. To remove an image anyway: shoal image rm --force NAME',
      },
    );
  });
  const all = await readImages(directory);
  return all.map((one) => {
    const { usedBy = [], revisions = [] } = known.find(({ sha256 }) => sha256 === one.sha256) ?? {};
    return { ...one, current: isCurrentImage(one, all), usedBy, revisions };
  });
}

async function remove(
  context: CommandContext,
  words: string[],
  { unused = false, force = false }: RemoveFlags,
): Promise<void> {
  if (unused === words.length > 0)
    throw new ShoalError('argument-invalid', 'Expected either names of images or --unused');
  const directory = await directoryToChange(context);
  const all = await withUse(context, directory, unused || !force);
  const chosen = unused ? all.filter(({ revisions }) => revisions.length === 0) : namedImages(all, words);
  refuseNeeded(chosen, all);
  const removed = await removeImages(directory, (one) =>
    chosen.some(({ name, sha256 }) => name === one.name && sha256 === one.sha256),
  );
  context.show(removed, () => lines('Removed', removed) || 'Nothing to remove.\n');
  await noteOtherControllers(context, 'images');
}

/** `shoal image`. */
export function addImageCommands(program: Command): void {
  const command = program.command('image').description('Serve container images to hosts without a registry');
  command
    .command('add')
    .description("Add container images from archive files. Run it as root on the controller's host.")
    .argument(
      '<file...>',
      'Output of docker save, podman save or skopeo, also with gzip; - reads standard input',
    )
    .option('--name <name>', 'Use this name instead of the one in the archive', fullName)
    .action(interruptible(add));
  command
    .command('ls')
    .description('List the images that the controller serves, and the services that use them')
    .action(action(list));
  command
    .command('rm')
    .description('Stop serving images; nodes that have them keep running')
    .argument('[image...]', 'The id of one archive, or an image name to remove all archives with that name')
    .option('--unused', 'Remove all images that neither the newest revision nor a running one uses')
    .option('--force', 'Remove the named images even if they are in use')
    .action(action(remove));
}
