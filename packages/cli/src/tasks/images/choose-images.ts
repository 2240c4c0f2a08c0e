import {
  formatImageReference,
  type ImageView,
  parseImageReference,
  ShoalError,
  type StoredImage,
} from '@shoal/common';
import { shortHash } from '../../terminal/output/text.js';

/** The first digits of an image's id, as podman shows them. */
export function shortId({ id }: Pick<StoredImage, 'id'>): string {
  return shortHash(id.replace('sha256:', ''));
}

/** The images that have one of these names or ids. Throws if a word matches none. */
export function namedImages<T extends StoredImage>(all: readonly T[], words: readonly string[]): T[] {
  const isNamed = (one: T, word: string) => {
    const reference = parseImageReference(word);
    if (reference !== undefined && formatImageReference(reference) === one.name) return true;
    const hex = /^(?:sha256:)?([0-9a-f]{12,64})$/.exec(word)?.[1];
    return hex !== undefined && one.id.startsWith(`sha256:${hex}`);
  };
  const unknown = words.filter((word) => !all.some((one) => isNamed(one, word)));
  if (unknown.length > 0) {
    throw new ShoalError('image-archive-missing', `No such image: ${unknown.join(', ')}`, {
      hint: 'Nothing was removed. To list the images: shoal image ls',
    });
  }
  return all.filter((one) => words.some((word) => isNamed(one, word)));
}

/** Throws if removing `chosen` would delete an archive that a revision needs. */
export function refuseNeeded(chosen: readonly ImageView[], all: readonly ImageView[]): void {
  const stays = ({ sha256 }: ImageView) => all.some((one) => one.sha256 === sha256 && !chosen.includes(one));
  const needed = chosen.find((one) => one.revisions.length > 0 && !stays(one));
  if (needed === undefined) return;
  const services = needed.usedBy.length === 0 ? '' : `, for ${needed.usedBy.join(', ')}`;
  throw new ShoalError(
    'image-command-impossible',
    `Revision ${needed.revisions.at(-1)} uses ${needed.name} (${shortId(needed)})${services}`,
    {
      hint: "Nothing was removed. With --force, nodes that have the image keep running, but other nodes can't get it.",
    },
  );
}
