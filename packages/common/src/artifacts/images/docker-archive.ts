import { tarBlockBytes, tarFileHeader, tarPadded } from '../../base/files/tar-header.js';

/** A file in an archive. `read` must return exactly `size` bytes. */
export interface ArchivedFile {
  readonly size: number;
  read(): AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** A file whose content is in memory. */
export function archivedBytes(content: Uint8Array): ArchivedFile {
  return { size: content.length, read: () => [content] };
}

/**
 * One image in the format of `docker save`. It has no name, so loading it never moves a tag. The same input
 * always gives the same bytes.
 */
export async function* dockerArchive(
  config: ArchivedFile,
  layers: readonly ArchivedFile[],
): AsyncIterable<Uint8Array> {
  const named = layers.map((layer, index) => [`${index}.layer`, layer] as const);
  const manifest = JSON.stringify([{ Config: 'config.json', Layers: named.map(([name]) => name) }]);
  const files = [
    ['manifest.json', archivedBytes(Buffer.from(manifest))],
    ['config.json', config],
    ...named,
  ] as const;
  for (const [name, file] of files) {
    yield tarFileHeader(name, file.size);
    yield* file.read();
    yield Buffer.alloc(tarPadded(file.size) - file.size);
  }
  yield Buffer.alloc(2 * tarBlockBytes);
}
