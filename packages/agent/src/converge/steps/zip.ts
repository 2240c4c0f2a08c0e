import { isUtf8 } from 'node:buffer';
import { createWriteStream } from 'node:fs';
import { chmod, mkdir, rm, symlink, utimes } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { crc32 } from 'node:zlib';
import type { Entry, ZipFile } from 'yauzl';

/** An entry of a zip archive, whichever system has packed it. */
export interface ZipEntry {
  /** As in `ls -l`: `-`, `d` or `l`; `?` for anything else. */
  readonly kind: string;
  readonly bytes: number;
  /** With `/` between its parts. */
  readonly name: string;
  readonly mode: number;
  readonly modified: Date;
  /** Throws at the end if the checksum is wrong. */
  content(): AsyncIterable<Buffer>;
}

const kinds = new Map([
  [0o100000, '-'],
  [0o040000, 'd'],
  [0o120000, 'l'],
]);
/** Of `versionMadeBy`: Unix and macOS, whose entries have a mode. */
const systemsWithModes = [3, 19];
const longestLinkBytes = 4096;

/** The entries of a zip file. Throws an Error if it can't be read. */
export async function* zipEntries(path: string): AsyncGenerator<ZipEntry> {
  const { openPromise, getFileNameLowLevel } = (await import('yauzl')).default;
  const zip = await openPromise(path, { decodeStrings: false, autoClose: false });
  try {
    for await (const entry of zip.eachEntry()) {
      const { generalPurposeBitFlag: flags, fileNameRaw: raw, extraFields } = entry;
      // Many programs write UTF-8 without setting its flag.
      const name = getFileNameLowLevel(isUtf8(raw) ? flags | 0x800 : flags, raw, extraFields, false);
      if (!entry.canDecodeFileData())
        throw new Error(
          `${name} is encrypted, or isn't compressed with Deflate. Pack the archive with default settings`,
        );
      const attributes = systemsWithModes.includes(entry.versionMadeBy >> 8)
        ? entry.externalFileAttributes >>> 16
        : 0;
      const kind = name.endsWith('/') ? 'd' : (kinds.get(attributes & 0o170000 || 0o100000) ?? '?');
      const mode = attributes & 0o777 || (kind === 'd' ? 0o755 : 0o644);
      const content = () => contentOf(zip, entry, name);
      yield { kind, name, mode, bytes: entry.uncompressedSize, modified: entry.getLastModDate(), content };
    }
  } finally {
    zip.close();
  }
}

async function* contentOf(zip: ZipFile, entry: Entry, name: string): AsyncGenerator<Buffer> {
  let checksum = 0;
  for await (const chunk of await zip.openReadStreamPromise(entry)) {
    checksum = crc32(chunk, checksum);
    yield chunk;
  }
  if (checksum !== entry.crc32) throw new Error(`${name} is damaged`);
}

/** Unpacks an archive that `listArchive` has accepted. Links come last, so that nothing is written through one. */
export async function unzip(source: string, directory: string, signal: AbortSignal): Promise<void> {
  const links = new Map<string, Buffer>();
  for await (const { kind, name, bytes, mode, modified, content } of zipEntries(source)) {
    const path = join(directory, name);
    await mkdir(kind === 'd' ? path : dirname(path), { recursive: true });
    if (kind === 'l') {
      if (bytes > longestLinkBytes) throw new Error(`the link ${name} is too long`);
      links.set(path, await buffer(content()));
      continue;
    }
    if (kind === '-') await pipeline(content(), createWriteStream(path), { signal });
    if (path === join(directory, '/')) continue;
    await chmod(path, mode | (kind === 'd' ? 0o700 : 0o600));
    await utimes(path, modified, modified);
  }
  for (const [path, target] of links) await rm(path, { force: true }).then(() => symlink(target, path));
}
