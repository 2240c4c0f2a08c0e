import { join } from 'node:path';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { readJsonList } from '../../base/files/read-json-list.js';
import { repositoryDirectory } from '../packages/repository.js';
import type { StoredImage } from './image-views.js';

/** Where a repository keeps archives of images. */
export function imagesDirectory(repository: string = repositoryDirectory): string {
  return join(repository, 'images');
}

/** The file that lists the archives, oldest first. */
export function imagesIndex(directory: string): string {
  return join(directory, 'shoal-images.json');
}

/** The file of an archive. Several names can share it. */
export function archivePath(directory: string, sha256: string): string {
  return join(directory, `${sha256}.tar`);
}

/** Whether a text is a SHA-256 in hex, and therefore safe in a path. */
export function isChecksum(text: unknown): text is string {
  return typeof text === 'string' && /^[0-9a-f]{64}$/.test(text);
}

function isStoredImage(value: unknown): value is StoredImage {
  const { name, architecture, id, sha256, bytes, unpackedBytes, addedAt } = Object(value);
  return (
    [name, architecture, id].every((word) => typeof word === 'string') &&
    isChecksum(sha256) &&
    [bytes, unpackedBytes, addedAt].every(Number.isSafeInteger)
  );
}

/**
 * The archives in a directory, oldest first; none if it doesn't exist.
 * @throws ShoalError `image-archive-invalid` if its list is damaged
 */
export async function readImages(directory: string): Promise<readonly StoredImage[]> {
  const path = imagesIndex(directory);
  const images = await readJsonList(path, isStoredImage);
  if (images !== undefined) return images;
  throw new ShoalError('image-archive-invalid', `The list of images is damaged: ${path}`, {
    hint: 'Delete this file. Then add the archives again: sudo shoal image add FILE',
  });
}

/** Whether this is the newest archive of its name and architecture, which new revisions use. */
export function isCurrentImage(one: StoredImage, all: readonly StoredImage[]): boolean {
  return one === all.findLast((other) => other.name === one.name && other.architecture === one.architecture);
}
