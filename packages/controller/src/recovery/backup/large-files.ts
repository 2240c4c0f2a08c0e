import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { ReadableStream } from 'node:stream/web';
import { setImmediate } from 'node:timers/promises';
import { isChecksum, writeFileAtomic } from '@shoal/common';
import { Decrypter, Encrypter } from 'age-encryption';
import { type Bytes, damaged } from './archive.js';
import type { BackupKey } from './backup-key.js';
import type { Destination } from './destination.js';
import type { BackupRecord } from './records.js';

/** An upload or an image's archive. It is stored once, beside the backups that list it. */
export interface LargeFile {
  readonly kind: 'upload' | 'image';
  readonly sha256: string;
  readonly bytes: number;
  /** Of an image. Its archive has none. */
  readonly names?: readonly string[];
}

/** A file that is in use, and how to read on from an offset. */
export interface UsedFile extends LargeFile {
  read(offset: number): Promise<Buffer | undefined>;
}

/** Where the files of a cluster are stored. */
export interface FileStore {
  readonly destination: Destination;
  readonly key: BackupKey;
  readonly clusterId: string;
}

/** What a restore has fetched. `images`: the folder with their archives and `names.txt`, if there are any. */
export interface RestoredFiles {
  readonly uploads: number;
  readonly images?: string;
}

/** Each part is held in memory. Stored files depend on this size. */
const partBytes = 16 * 1024 * 1024;

function partNames(clusterId: string, { sha256, bytes }: LargeFile): string[] {
  return Array.from(
    { length: Math.ceil(bytes / partBytes) },
    (_, at) => `shoal-${clusterId}-${sha256}.${at}`,
  );
}

async function readPart(file: UsedFile, start: number): Promise<Buffer> {
  const end = Math.min(start + partBytes, file.bytes);
  const pieces: Buffer[] = [];
  for (let offset = start; offset < end;) {
    const piece = await file.read(offset);
    if (!piece?.length) throw damaged(`The ${file.kind} ${file.sha256}`);
    pieces.push(piece);
    offset += piece.length;
  }
  return Buffer.concat(pieces, end - start);
}

/** Encrypts and stores the parts that the destination lacks. */
export async function storeFiles(
  files: readonly UsedFile[],
  { destination, key, clusterId }: FileStore,
): Promise<void> {
  const stored = new Set((await destination.list()).map(({ name }) => name));
  const encrypter = new Encrypter();
  encrypter.addRecipient(key.recipient);
  async function* encrypted(file: UsedFile, at: number): Bytes {
    yield await encrypter.encrypt(await readPart(file, at * partBytes));
  }
  for (const file of files)
    for (const [at, name] of partNames(clusterId, file).entries())
      if (!stored.has(name)) await destination.write(name, encrypted(file, at));
}

/** Removes all parts of the files with these checksums. */
export async function removeFiles(
  checksums: readonly string[],
  { destination, clusterId }: Omit<FileStore, 'key'>,
): Promise<void> {
  for (const { name } of checksums.length === 0 ? [] : await destination.list())
    if (checksums.some((sha256) => name.startsWith(`shoal-${clusterId}-${sha256}.`)))
      await destination.remove(name);
}

/** The files that a backup lists. */
export async function listedFiles(records: AsyncIterable<BackupRecord>): Promise<LargeFile[]> {
  for await (const record of records) {
    if (record.type === 'entry') break;
    if (record.type === 'file' && record.name === 'files.json')
      return (JSON.parse(record.text) as LargeFile[]).filter(({ sha256 }) => isChecksum(sha256));
  }
  return [];
}

/** Other work runs between the slices, because a drill decrypts in the controller's process. */
async function* inSlices(bytes: Uint8Array): Bytes {
  const size = 256 * 1024;
  for (let start = 0; start < bytes.length; start += size) {
    yield bytes.subarray(start, start + size);
    await setImmediate();
  }
}

/**
 * Fetches and verifies files. Uploads go where the controller reads them. Only root can add images, so those go into a
 * folder of their own.
 * @throws ShoalError `backup-damaged`, and errors of the destination
 */
export async function restoreFiles(
  files: readonly LargeFile[],
  { destination, key, clusterId }: FileStore,
  dataDir: string,
): Promise<RestoredFiles> {
  const decrypter = new Decrypter();
  decrypter.addIdentity(key.identity);
  async function* content(file: LargeFile): Bytes {
    const hash = createHash('sha256');
    for (const name of partNames(clusterId, file)) {
      const sealed = ReadableStream.from(inSlices(await buffer(destination.read(name))));
      try {
        for await (const part of await decrypter.decrypt(sealed)) {
          hash.update(part);
          yield part;
        }
      } catch (cause) {
        throw damaged(name, cause);
      }
    }
    if (hash.digest('hex') !== file.sha256) throw damaged(`The ${file.kind} ${file.sha256}`);
  }
  const images = join(dataDir, 'restored-images');
  for (const file of files) {
    const path =
      file.kind === 'upload' ? join(dataDir, 'uploads', file.sha256) : join(images, `${file.sha256}.tar`);
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await writeFileAtomic(path, content(file));
  }
  const named = files.flatMap(({ sha256, names = [] }) => names.map((name) => `${sha256}.tar ${name}\n`));
  if (named.length > 0) await writeFileAtomic(join(images, 'names.txt'), named.join(''));
  const uploads = files.filter(({ kind }) => kind === 'upload').length;
  return { uploads, ...(named.length > 0 && { images }) };
}
