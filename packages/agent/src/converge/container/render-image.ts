import {
  formatImageReference,
  type ImageReference,
  type PinnedImages,
  type RegistryAccess,
  sha256,
} from '@shoal/common';
import { ownArchitecture } from '../images/podman.js';
import type { RenderedImage } from '../model/rendered.js';

/** The step that brings a container's image to the host. */
export function imageStep(
  reference: ImageReference,
  registry: RegistryAccess,
  pins: PinnedImages = {},
): RenderedImage {
  const name = formatImageReference(reference);
  const pin = pins[name];
  // An archive for another architecture must not restart this host's container.
  const archive = pin?.archives?.find(({ architecture }) => architecture === ownArchitecture);
  const hex = (archive?.id ?? pin?.digest ?? reference.digest)?.slice('sha256:'.length) ?? sha256(name);
  const localName = `localhost/shoal/${reference.repository}:${hex.slice(0, 24)}`;
  return { type: 'image', id: 'container.image', reference, ...(pin && { pin }), registry, localName };
}
