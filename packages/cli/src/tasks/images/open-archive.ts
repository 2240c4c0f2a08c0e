import { createReadStream, createWriteStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { formatBytes, ShoalError, spareBytes, tarBlockBytes, tarHeader } from '@shoal/common';
import { ArchiveProblem, TarFile } from './tar-file.js';

/** First bytes in hex. */
export const magic: Readonly<Record<'gzip' | 'zstd', string>> = { gzip: '1f8b', zstd: '28b52ffd' };

const powerShell = [
  'was converted to text, as ">" does it in PowerShell',
  'Save it again with: docker save -o FILE NAME',
] as const;
/** Other files that people bring, by their first bytes. */
const others: readonly (readonly [start: string, problem: string, hint: string])[] = [
  ['504b0304', 'is a zip file', 'Unpack it, and add the .tar file inside.'],
  ['377abcaf271c', 'is a 7z file', 'Unpack it, and add the .tar file inside.'],
  [magic.zstd, 'is compressed with zstd', 'Unpack it: zstd -dc FILE | sudo shoal image add -'],
  ['fd377a585a00', 'is compressed with xz', 'Unpack it: xz -dc FILE | sudo shoal image add -'],
  ['425a68', 'is compressed with bzip2', 'Unpack it: bzip2 -dc FILE | sudo shoal image add -'],
  [magic.gzip, 'is compressed twice', 'Unpack it: gzip -dc FILE | sudo shoal image add -'],
  ['fffe', ...powerShell],
  ['efbbbf', ...powerShell],
];

/** Throws `disk-full` unless these bytes leave enough free for the controller's store. */
export function requireRoom(directory: string, bytes: number): void {
  const spare = spareBytes(directory);
  if (bytes <= spare) return;
  throw new ShoalError(
    'disk-full',
    `The image doesn't fit: it needs ${formatBytes(bytes)} more, and the disk of ${directory} has ${formatBytes(spare)} to spare`,
    { hint: 'Free up space, for example with: shoal image rm --unused\nNothing was added.' },
  );
}

/**
 * Opens an archive; `-` is standard input. Pipes and compressed files are first unpacked to `spool`.
 * Throws ArchiveProblem if it isn't a complete tar archive.
 */
export async function openArchive(path: string, spool: string, signal: AbortSignal): Promise<TarFile> {
  const found = path === '-' ? undefined : await stat(path).catch(() => noSuchFile(path));
  if (found?.isDirectory()) {
    throw new ArchiveProblem(
      'is a folder',
      'If it contains an image, pack it: tar -C FOLDER -c . | sudo shoal image add -',
    );
  }
  const source = path === '-' ? process.stdin : createReadStream(path);
  const stop = () => source.destroy(signal.reason);
  signal.addEventListener('abort', stop);
  try {
    const { head, all } = await peek(source);
    const isGzip = head.toString('hex').startsWith(magic.gzip);
    if (!isGzip) requireTar(head);
    if (!isGzip && found?.isFile()) return TarFile.open(path, signal);
    const checked = (parts: AsyncIterable<Buffer>) => checkedParts(parts, dirname(spool));
    if (isGzip)
      await pipeline(all, createGunzip({ chunkSize: 256 * 1024 }), checked, createWriteStream(spool));
    else await pipeline(all, checked, createWriteStream(spool));
    return TarFile.open(spool, signal);
  } catch (thrown) {
    const { code } = thrown as NodeJS.ErrnoException;
    if (code === 'Z_BUF_ERROR') throw ArchiveProblem.damaged('is cut short: its compressed data ends early');
    throw code === 'Z_DATA_ERROR' ? ArchiveProblem.damaged("is damaged: it can't be decompressed") : thrown;
  } finally {
    signal.removeEventListener('abort', stop);
    source.destroy();
  }
}

function noSuchFile(path: string): never {
  throw new ShoalError('file-not-found', `No such file: ${path}`, {
    hint: 'Expected the archive of an image. To create one: docker save -o FILE NAME',
  });
}

function requireTar(head: Buffer): void {
  if (head.length === 0) throw ArchiveProblem.damaged('is empty');
  if (tarHeader(head) !== undefined) return;
  const [, problem = "isn't a tar archive", hint] =
    others.find(([start]) => head.toString('hex').startsWith(start)) ?? [];
  throw new ArchiveProblem(problem, hint);
}

async function* checkedParts(parts: AsyncIterable<Buffer>, directory: string): AsyncIterable<Buffer> {
  const { head, all } = await peek(parts);
  requireTar(head);
  for await (const part of all) {
    requireRoom(directory, part.length);
    yield part;
  }
}

/** The first block of a stream, and the whole stream. */
export async function peek(
  stream: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<{ readonly head: Buffer; readonly all: AsyncIterable<Buffer> }> {
  const rest = (async function* () {
    yield* stream as AsyncIterable<Buffer>;
  })();
  let start = Buffer.alloc(0);
  while (start.length < tarBlockBytes) {
    const { done, value } = await rest.next();
    if (done) break;
    start = Buffer.concat([start, value]);
  }
  async function* all() {
    yield start;
    yield* rest;
  }
  return { head: start.subarray(0, tarBlockBytes), all: all() };
}
