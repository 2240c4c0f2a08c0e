import { ShoalError } from '../../base/errors/shoal-error.js';
import {
  isTarExtension,
  parseTarExtension,
  parseTarHeader,
  tarBlockBytes,
  tarPadded,
} from '../../base/files/tar-header.js';

/** One entry of a tar archive. */
export interface TarEntry {
  /** As in the archive, unchecked. */
  readonly name: string;
  readonly kind: 'file' | 'directory' | 'link' | 'other';
  /** A file's content, a view into the archive. */
  readonly data: Uint8Array;
}

/**
 * Reads the entries of a tar archive (ustar, with pax or GNU headers) in memory. Long names are supported.
 * Throws `invalid_input` if it isn't a tar archive or is truncated, and as soon as there are more than
 * `maxEntries` entries.
 */
export function readTar(archive: Uint8Array, place: string, maxEntries: number): TarEntry[] {
  const entries: TarEntry[] = [];
  let offset = 0;
  let name: string | undefined;
  while (offset + tarBlockBytes <= archive.length) {
    const header = parseTarHeader(archive.subarray(offset, offset + tarBlockBytes));
    if (header === 'end') return entries;
    if (header === undefined) throw faulty(place, `not a tar archive: bad header at byte ${offset}`);
    const { size, type } = header;
    const start = offset + tarBlockBytes;
    if (start + size > archive.length)
      throw faulty(place, `truncated in the entry ${JSON.stringify(header.name)}`);
    const data = archive.subarray(start, start + size);
    offset = start + tarPadded(size);
    if (isTarExtension(header)) {
      name = parseTarExtension(header, data).name ?? name;
      continue;
    }
    if (entries.length === maxEntries)
      throw new ShoalError('blueprint-too-large', `${place}: more than ${maxEntries} entries`);
    entries.push({ name: name ?? header.name, kind: kindOf(type), data });
    name = undefined;
  }
  throw faulty(place, 'truncated: the end is missing');
}

function kindOf(type: string): TarEntry['kind'] {
  if (type === '0') return 'file';
  if (type === '5') return 'directory';
  return type === '1' || type === '2' ? 'link' : 'other';
}

function faulty(place: string, reason: string): ShoalError {
  return new ShoalError('blueprint-archive-corrupt', `${place}: ${reason}`);
}
