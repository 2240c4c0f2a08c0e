import { createHash, randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { type FileHandle, open, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import {
  defaultDownloadBytes,
  diskError,
  fileSha256,
  formatBytes,
  messageOf,
  ShoalError,
} from '@shoal/common';
import { releaseName } from '@shoal/common/send-upload';
import { Header, Pax } from 'tar/core';
import { type Entry, listFolder, type Selection, tooLarge } from './list-folder.js';

/** A file that is ready for its upload. The caller closes `file`. */
export interface Release {
  readonly service: string;
  /** See `releaseName`. */
  readonly name: string;
  /** Its name on this computer. Absent for a folder. */
  readonly fileName?: string;
  readonly sha256: string;
  readonly bytes: number;
  readonly file: FileHandle;
  /** See `listFolder`. */
  readonly skipped: readonly string[];
}

const blockBytes = 512;
const chunkBytes = 1024 * 1024;
/** The same for all entries. GNU tar warns about 0. */
const mtime = new Date(1000);

/**
 * Opens a file, or packs a folder. The same content gives the same bytes. `onProgress` counts a folder's entries.
 * @throws ShoalError `upload-unreadable`, `upload-too-large`, `disk-full`
 */
export async function packRelease(
  service: string,
  path: string,
  selection: Selection,
  onProgress: (done: number, total: number) => void,
): Promise<Release> {
  try {
    const found = await stat(path);
    if (found.isDirectory()) {
      const { entries, skipped } = listFolder(path, selection);
      if (entries.length === 0) throw new Error('the folder has no files to upload');
      const packed = await compress(path, batched(tarOf(path, entries, onProgress)));
      return { service, name: `${service}.tar.gz`, skipped, ...packed };
    }
    if (!found.isFile()) throw new Error('expected a file or a folder');
    if (found.size === 0) throw new Error('the file is empty');
    if (selection.include ?? selection.exclude) throw new Error('--include and --exclude need a folder');
    if (found.size > defaultDownloadBytes)
      throw tooLarge(
        `${path} has ${formatBytes(found.size)}, but the limit is ${formatBytes(defaultDownloadBytes)}`,
      );
    return {
      service,
      name: releaseName(service, path),
      fileName: basename(path),
      skipped: [],
      sha256: await fileSha256(path),
      bytes: found.size,
      file: await open(path),
    };
  } catch (thrown) {
    if (ShoalError.is(thrown)) throw thrown;
    throw new ShoalError(
      'upload-unreadable',
      `Can't upload ${path}: ${messageOf(thrown).replace(/^E[A-Z]+: /, '')}`,
    );
  }
}

async function compress(
  root: string,
  tar: Iterable<Uint8Array>,
): Promise<Pick<Release, 'file' | 'sha256' | 'bytes'>> {
  const path = join(tmpdir(), `shoal-upload-${randomUUID()}`);
  const file = await open(path, 'wx+', 0o600);
  const hash = createHash('sha256');
  let bytes = 0;
  try {
    // Without a name, it disappears however the command ends.
    await rm(path);
    await pipeline(tar, createGzip({ chunkSize: chunkBytes }), async (chunks: AsyncIterable<Buffer>) => {
      for await (const chunk of chunks) {
        bytes += chunk.length;
        if (bytes > defaultDownloadBytes) break;
        hash.update(chunk);
        await file.appendFile(chunk);
      }
    }).finally(() => {
      if (bytes > defaultDownloadBytes)
        throw tooLarge(`${root} exceeds the limit of ${formatBytes(defaultDownloadBytes)} after compression`);
    });
    return { file, bytes, sha256: hash.digest('hex') };
  } catch (thrown) {
    await file.close();
    throw diskError(thrown, path);
  }
}

function* tarOf(
  root: string,
  entries: readonly Entry[],
  onProgress: (done: number, total: number) => void,
): Generator<Uint8Array> {
  for (const [index, entry] of entries.entries()) {
    const { path, linkpath, size } = entry;
    const block = Buffer.alloc(blockBytes);
    const needsPax = new Header({ ...entry, mtime, uid: 0, gid: 0 }).encode(block);
    if (needsPax) yield new Pax({ path, ...(linkpath && { linkpath }) }).encode();
    yield block;
    if (size > 0) yield* contentOf(join(root, path), size);
    onProgress(index + 1, entries.length);
  }
  yield Buffer.alloc(2 * blockBytes);
}

function* contentOf(path: string, size: number): Generator<Uint8Array> {
  const descriptor = openSync(path, 'r');
  try {
    for (let left = size; left > 0;) {
      // One byte more shows whether the file has grown.
      const chunk = Buffer.allocUnsafe(left <= chunkBytes ? left + 1 : chunkBytes);
      const read = readSync(descriptor, chunk);
      if (read === 0 || read > left) throw new Error(`${path} changed while it was read`);
      left -= read;
      yield chunk.subarray(0, read);
    }
    yield Buffer.alloc((blockBytes - (size % blockBytes)) % blockBytes);
  } finally {
    closeSync(descriptor);
  }
}

/** Each write to gzip goes through another thread, which is slow for small files. */
function* batched(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
  const batch: Uint8Array[] = [];
  let bytes = 0;
  for (const chunk of chunks) {
    batch.push(chunk);
    bytes += chunk.length;
    if (bytes < chunkBytes) continue;
    yield Buffer.concat(batch.splice(0));
    bytes = 0;
  }
  yield Buffer.concat(batch);
}
