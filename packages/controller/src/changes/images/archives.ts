import { createHash } from 'node:crypto';
import {
  archivePath,
  firstPart,
  formatImageReference,
  type ImageReference,
  imagesDirectory,
  isChecksum,
  isCurrentImage,
  messageOf,
  type PinnedImage,
  readImages,
  readParts,
  ShoalError,
  type StoredImage,
} from '@shoal/common';

/** The archives that `shoal image add` stored on this host. They are read each time, because root changes them. */
export class ImageArchives {
  readonly #directory: string;

  /** `repository`: that of the packages. Default: as installed. */
  constructor(repository?: string) {
    this.#directory = imagesDirectory(repository);
  }

  /** Oldest first. */
  all(): Promise<readonly StoredImage[]> {
    return readImages(this.#directory);
  }

  /**
   * The current archives of a name, or the archive whose image id is the reference's digest. The pin's digest
   * changes whenever the image of any architecture does.
   */
  async find(reference: ImageReference): Promise<PinnedImage | undefined> {
    const all = await this.all();
    const name = formatImageReference(reference);
    const found =
      reference.digest === undefined
        ? all.filter((one) => one.name === name && isCurrentImage(one, all))
        : all.filter(({ id }) => id === reference.digest).slice(-1);
    const archives = found
      .map(({ name: _name, addedAt: _addedAt, ...archive }) => archive)
      .sort((a, b) => (a.architecture < b.architecture ? -1 : 1));
    const [first, second] = archives;
    if (first === undefined) return undefined;
    const together = createHash('sha256').update(archives.map(({ id }) => id).join());
    return { digest: second === undefined ? first.id : `sha256:${together.digest('hex')}`, archives };
  }

  /** The next bytes of an archive; none at its end. Undefined: no such archive. */
  async part(sha256: string, start: number): Promise<Buffer | undefined> {
    if (!isChecksum(sha256)) return undefined;
    try {
      return await firstPart(readParts(archivePath(this.#directory, sha256), start));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw new ShoalError(
        'image-archive-missing',
        `The controller can't read an archive: ${messageOf(error)}`,
      );
    }
  }
}
