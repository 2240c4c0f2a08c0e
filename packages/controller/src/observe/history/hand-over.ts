import { mkdir, rename, rm, stat, utimes } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import {
  diskError,
  diskFullBytes,
  listIfExists,
  requireSpace,
  ShoalError,
  syncDirectory,
  writeFileAtomic,
} from '@shoal/common';
import {
  copiesIn,
  directoryOf,
  filesIn,
  historyDirectory,
  ownPartId,
  type PartFile,
  type PartName,
} from './history-directory.js';
import { checkNames, type HistorySource } from './history-source.js';

export interface HandOverOptions {
  readonly signal?: AbortSignal | undefined;
  /** Called after each file, with the figures of the part that is being copied. */
  readonly onProgress?: (progress: { readonly bytes: number; readonly totalBytes: number }) => void;
}

/** How often a part is compared with its copy. Even a follower writes sums and deletes old files. */
const mostRounds = 5;
/** How long an interrupted copy is kept for another attempt, ms. */
const partialMs = 7 * 86_400_000;

/** Deletes interrupted copies that nobody has continued. Retention doesn't see them. */
export async function deleteAbandonedCopies(dataDir: string, now: number): Promise<void> {
  const names = await listIfExists(historyDirectory(dataDir));
  for (const name of names.filter((one) => one.endsWith('.partial'))) {
    const path = join(historyDirectory(dataDir), name);
    if (now - (await stat(path)).mtimeMs > partialMs) await rm(path, { recursive: true });
  }
}

/**
 * Copies another controller's history into a data directory, including what that one has taken over. After an
 * interruption, the next call keeps the files that are already there. Returns the size of the history.
 *
 * @throws ShoalError `history-changing` if the source still receives records, `resource_exhausted` (disk full)
 */
export async function takeHistory(
  dataDir: string,
  source: HistorySource,
  options: HandOverOptions = {},
): Promise<{ readonly bytes: number }> {
  let bytes = 0;
  try {
    const own = await ownPartId(dataDir);
    for (const part of await source.parts()) {
      checkNames(part);
      if (part.id !== own) bytes += await takePart(dataDir, source, part, options);
    }
  } catch (thrown) {
    throw diskError(thrown, dataDir);
  }
  return { bytes };
}

function sizeOf(files: readonly PartFile[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}

async function takePart(
  dataDir: string,
  source: HistorySource,
  part: PartName,
  options: HandOverOptions,
): Promise<number> {
  const { id } = part;
  const partial = join(historyDirectory(dataDir), `${id}.partial`);
  const copies = (await copiesIn(dataDir)).filter((copy) => copy.id === id);
  let files = await source.files(part);
  for (let round = 0; round < mostRounds; round += 1) {
    const changedAt = part.changedAt ?? files.reduce((last, file) => Math.max(last, file.changedAt), 0);
    if (files.length === 0 || copies.some((copy) => copy.changedAt >= changedAt)) return sizeOf(files);
    for (const { path } of files) checkNames(part, path);
    await mirror(partial, files, (path) => source.read(part, path), options);
    files = await source.files(part);
    // The files only fit together if all are from the same moment.
    if (!isDeepStrictEqual(files, await filesIn(partial))) continue;
    await rename(partial, directoryOf(dataDir, { id, changedAt }));
    await syncDirectory(historyDirectory(dataDir));
    return sizeOf(files);
  }
  throw new ShoalError('history-changing', 'The logs and metrics kept changing while they were copied', {
    hint: 'If that controller is the leader, run shoal controller step-down. Then try again',
  });
}

/** Makes a directory contain exactly these files. */
async function mirror(
  directory: string,
  files: readonly PartFile[],
  read: (path: string) => AsyncIterable<Uint8Array>,
  { signal, onProgress }: HandOverOptions,
): Promise<void> {
  const needed = new Map(files.map((file) => [file.path, file]));
  for (const present of await filesIn(directory)) {
    if (isDeepStrictEqual(present, needed.get(present.path))) needed.delete(present.path);
    else await rm(join(directory, present.path));
  }
  const totalBytes = sizeOf(files);
  let bytes = totalBytes - sizeOf([...needed.values()]);
  requireSpace(dirname(directory), totalBytes - bytes + diskFullBytes);
  for (const file of needed.values()) {
    signal?.throwIfAborted();
    const path = join(directory, file.path);
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await writeFileAtomic(path, read(file.path));
    await utimes(path, file.changedAt / 1000, file.changedAt / 1000);
    bytes += file.bytes;
    onProgress?.({ bytes, totalBytes });
  }
}
