import type { Header, Pax } from 'tar/core';
import { loadTar } from '../lazy.js';

/*
 * The library decodes the headers. Its own reader must stream through all content, but this one jumps from header to
 * header: it finds a cut in a file of 20 GB at once, and lets callers read the entries in any order.
 */

/** Headers and contents of a tar archive fill whole blocks of this size. */
export const tarBlockBytes = 512;
const mostExtensionBytes = 1024 * 1024;

/** An entry of a tar archive. Its names are unchecked. */
export interface TarEntry {
  readonly path: string;
  readonly type: Header['type'];
  /** The target of a link. */
  readonly linkpath: string;
  /** Where its content is in the archive. */
  readonly start: number;
  readonly size: number;
}

/** What is wrong with a tar archive, as the rest of a sentence that starts with its name. */
export class TarDamage extends Error {}

/** The space that content of this size takes in an archive. */
export function tarPadded(size: number): number {
  return Math.ceil(size / tarBlockBytes) * tarBlockBytes;
}

/** Undefined if the block isn't a header. `stated`: what earlier entries say about this one. */
export function tarHeader(block: Buffer, stated?: Pax): Header | undefined {
  const tar = loadTar();
  try {
    const header = new tar.Header(block, 0, stated);
    return header.cksumValid && Number.isSafeInteger(header.size) ? header : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Lists an uncompressed archive of `total` bytes (ustar, pax or GNU).
 * @throws TarDamage
 */
export function* tarEntries(
  total: number,
  read: (start: number, size: number) => Buffer,
): Generator<TarEntry> {
  let stated: Pax | undefined;
  for (let offset = 0; offset + tarBlockBytes <= total;) {
    const block = read(offset, tarBlockBytes);
    if (block.every((byte) => byte === 0)) return;
    const header = tarHeader(block, stated);
    const { path = '', linkpath = '', size = 0, type = 'Unsupported' } = header ?? {};
    const isExtension = /ExtendedHeader|NextFile/.test(type);
    if (header === undefined || (isExtension && size > mostExtensionBytes))
      throw new TarDamage(`is damaged at byte ${offset}`);
    const start = offset + tarBlockBytes;
    offset = start + tarPadded(size);
    if (offset > total)
      throw new TarDamage(`is cut short: it has ${total} bytes, expected more than ${offset}`);
    if (isExtension) {
      const content = read(start, size);
      try {
        stated = withExtension(stated, type, content);
      } catch (cause) {
        throw new TarDamage(`is damaged at byte ${start}`, { cause });
      }
      continue;
    }
    const kind = type === 'ContiguousFile' ? 'File' : type;
    yield { path: stated?.path ?? path, linkpath: stated?.linkpath ?? linkpath, type: kind, start, size };
    stated = undefined;
  }
  throw new TarDamage('is cut short: its end is missing');
}

function withExtension(stated: Pax | undefined, type: Header['type'], content: Buffer): Pax | undefined {
  const tar = loadTar();
  const text = content.toString().replace(/\0$/, '');
  if (type === 'NextFileHasLongPath') return new tar.Pax({ ...stated, path: text });
  if (type === 'NextFileHasLongLinkpath') return new tar.Pax({ ...stated, linkpath: text });
  // Records state their length in bytes, and extended attributes aren't always text.
  return type === 'ExtendedHeader' ? tar.Pax.parseBytes(content, stated) : stated;
}
