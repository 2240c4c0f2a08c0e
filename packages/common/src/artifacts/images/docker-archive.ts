import { tarBlockBytes, tarPadded } from '../../base/files/tar-entries.js';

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

/**
 * The header of a file with a short name, without owner and time. The library's header has other bytes, and revisions
 * name an archive by its checksum: an image that is added again must give the same one.
 */
export function tarFileHeader(name: string, size: number): Buffer {
  const block = Buffer.alloc(tarBlockBytes);
  block.write(name, 0, 100);
  block.write('0000444', 100);
  if (size < 8 ** 11) block.write(size.toString(8).padStart(11, '0'), 124);
  else block.fill(0x80, 124, 125).writeBigUInt64BE(BigInt(size), 128);
  block.write('0', 156);
  block.write('ustar  ', 257);
  // The checksum's own 8 bytes count as spaces.
  const checksum = block.reduce((sum, byte) => sum + byte, 8 * 32);
  block.write(checksum.toString(8).padStart(6, '0'), 148);
  return block;
}
