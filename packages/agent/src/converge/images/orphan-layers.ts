import { join } from 'node:path';
import { archivedBytes, dockerArchive, readIfExists, writeFileAtomic } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import { type ImageStore, ownArchitecture, podman, removeImage } from './podman.js';

/** An entry of podman's `layers.json`. Layers of containers have no digest. */
export interface StoredLayer {
  readonly id: string;
  readonly parent?: string;
  readonly 'diff-digest'?: string;
}

/** The digests, from the bottom, of each chain of layers that ends in no image. `tops`: the images' top layers. */
export function orphanChains(
  layers: readonly StoredLayer[],
  tops: readonly (string | undefined)[],
): string[][] {
  const byId = new Map(layers.map((layer) => [layer.id, layer]));
  const used = new Set([...tops, ...layers.map(({ parent }) => parent)]);
  const chainOf = (layer: StoredLayer | undefined): string[] =>
    layer === undefined ? [] : [...chainOf(byId.get(layer.parent ?? '')), layer['diff-digest'] ?? ''];
  return layers
    .filter(({ id }) => !used.has(id))
    .map(chainOf)
    .filter((chain) => !chain.includes(''));
}

/**
 * Deletes the layers that a failed pull has completed. podman keeps them forever, and its `prune` doesn't find
 * them. So they become an image, which podman then removes. Its layer files are empty: podman doesn't read what
 * it already has.
 */
export async function removeOrphanLayers(
  { root, driver }: ImageStore,
  directory: string,
  run: RunCommand,
): Promise<void> {
  // Opening the store deletes the layer that was being unpacked.
  await podman(['images', '--quiet'], run);
  const read = async (kind: string) =>
    JSON.parse((await readIfExists(join(root, `${driver}-${kind}`, `${kind}.json`))) ?? '[]') ?? [];
  const layers: StoredLayer[] = await read('layers');
  const images: { readonly layer?: string; readonly 'mapped-layers'?: string[] }[] = await read('images');
  const tops = images.flatMap((image) => [image.layer, ...(image['mapped-layers'] ?? [])]);
  for (const chain of orphanChains(layers, tops)) {
    const config = {
      os: 'linux',
      architecture: ownArchitecture,
      comment: 'removed by Shoal',
      rootfs: { type: 'layers', diff_ids: chain },
    };
    const empty = chain.map(() => archivedBytes(Buffer.alloc(0)));
    await writeFileAtomic(
      join(directory, 'orphans.tar'),
      dockerArchive(archivedBytes(Buffer.from(JSON.stringify(config))), empty),
    );
    const options = { directory, environment: { TMPDIR: directory } };
    await removeImage(await podman(['pull', '--quiet', 'docker-archive:orphans.tar'], run, options), run);
  }
}
