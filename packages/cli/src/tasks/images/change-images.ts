import { createHash } from 'node:crypto';
import { mkdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  archivePath,
  dockerArchive,
  formatBytes,
  imagesIndex,
  readImages,
  type StoredImage,
  writeFileAtomic,
} from '@shoal/common';
import { lockedChange } from '../packages/locked-change.js';
import { type FoundImage, findImages } from './find-images.js';
import { openArchive, requireRoom } from './open-archive.js';
import { ArchiveProblem } from './tar-file.js';
import { verifyLayer } from './verify-layer.js';

/** How archives are added. */
export interface AddImageOptions {
  /** A full name, instead of those in the archives. */
  readonly name?: string | undefined;
  readonly signal: AbortSignal;
  readonly onProgress: (line: string) => void;
}

type Written = Pick<StoredImage, 'sha256' | 'bytes' | 'unpackedBytes'>;

/**
 * Verifies archives, and stores each image in them as an archive of its own. Older images of the same name stay,
 * because revisions may need them. If one file is refused, nothing is added.
 */
export function addImages(
  paths: readonly string[],
  directory: string,
  options: AddImageOptions,
): Promise<StoredImage[]> {
  return lockedChange('images', imagesIndex(directory), async (incoming) => {
    const before = await readImages(directory);
    await mkdir(incoming);
    const added: StoredImage[] = [];
    for (const path of paths) {
      try {
        added.push(...(await receive(path, incoming, added, options)));
      } catch (thrown) {
        throw thrown instanceof ArchiveProblem ? thrown.about(path === '-' ? 'The input' : path) : thrown;
      }
    }
    const all = [...before, ...added];
    const isLast = (one: StoredImage) =>
      one === all.findLast(({ name, sha256 }) => name === one.name && sha256 === one.sha256);
    options.signal.throwIfAborted();
    for (const sha256 of new Set(added.map((one) => one.sha256)))
      await rename(archivePath(incoming, sha256), archivePath(directory, sha256));
    await writeIndex(directory, all.filter(isLast));
    return added.filter(isLast);
  });
}

/** Removes the images that `isChosen` accepts. Their files go first, so that it works on a full disk. */
export function removeImages(
  directory: string,
  isChosen: (one: StoredImage) => boolean,
): Promise<StoredImage[]> {
  return lockedChange('images', imagesIndex(directory), async () => {
    const before = await readImages(directory);
    const removed = before.filter(isChosen);
    const kept = before.filter((one) => !removed.includes(one));
    for (const { sha256 } of removed) {
      if (!kept.some((one) => one.sha256 === sha256))
        await rm(archivePath(directory, sha256), { force: true });
    }
    await writeIndex(directory, kept);
    return removed;
  });
}

function writeIndex(directory: string, images: readonly StoredImage[]): Promise<void> {
  return writeFileAtomic(imagesIndex(directory), `${JSON.stringify(images, null, 1)}\n`, { mode: 0o644 });
}

/** Writes the images of one file to `incoming`. `earlier`: those of the command's other files. */
async function receive(
  path: string,
  incoming: string,
  earlier: readonly StoredImage[],
  options: AddImageOptions,
): Promise<StoredImage[]> {
  options.onProgress(`Reading ${path === '-' ? 'the input' : path}`);
  const found = await findImages(await openArchive(path, join(incoming, 'spool'), options.signal));
  const named = found.flatMap((image) => namesOf(image, options.name).map((name) => ({ ...image, name })));
  for (const { name, architecture, id } of named) {
    if (
      [...earlier, ...named].some(
        (one) => one.name === name && one.architecture === architecture && one.id !== id,
      )
    ) {
      throw new ArchiveProblem(
        `would give several images for ${architecture} the name ${name}`,
        'Add one image at a time, or leave out --name so that each keeps its own name.',
      );
    }
  }
  const written = new Map<string, Written>();
  const stored: StoredImage[] = [];
  for (const image of named) {
    const { name, architecture, id } = image;
    const file = written.get(id) ?? (await writeImage(image, incoming, options));
    written.set(id, file);
    stored.push({ name, architecture, id, ...file, addedAt: Date.now() });
  }
  return stored;
}

function namesOf({ names }: FoundImage, given: string | undefined): readonly string[] {
  if (given !== undefined) return [given];
  if (names.length > 0) return names;
  throw new ArchiveProblem(
    'contains an image without a name',
    'Give it the name that your spec uses: --name NAME:TAG',
  );
}

async function writeImage(
  { config, layers }: FoundImage,
  incoming: string,
  { onProgress }: AddImageOptions,
): Promise<Written> {
  const layerBytes = layers.reduce((sum, { size }) => sum + size, 0);
  requireRoom(dirname(incoming), layerBytes);
  let unpackedBytes = 0;
  for (const [index, layer] of layers.entries()) {
    const which = `layer ${index + 1} of ${layers.length}`;
    onProgress(`Verifying ${which} (${formatBytes(layer.size)})`);
    const size = await verifyLayer(layer);
    if (size === undefined) throw ArchiveProblem.damaged(`is damaged: ${which} doesn't match its digest`);
    unpackedBytes += size;
  }
  onProgress(`Storing ${formatBytes(layerBytes)}`);
  const hash = createHash('sha256');
  let bytes = 0;
  async function* counted() {
    for await (const part of dockerArchive(config, layers)) {
      hash.update(part);
      bytes += part.length;
      yield part;
    }
  }
  const copy = join(incoming, 'copy');
  await writeFileAtomic(copy, counted(), { mode: 0o644 });
  const sha256 = hash.digest('hex');
  await rename(copy, archivePath(incoming, sha256));
  return { sha256, bytes, unpackedBytes };
}
