import { constants } from 'node:fs';
import { type FileHandle, open, unlink } from 'node:fs/promises';
import { failureOf, runCommand } from '../../host/command.js';
import { fingerprintBytes } from '../tail/fingerprint.js';
import { beforeHole, collapseBytes, endOfHole, keptHeadBytes, startsWithHole } from '../tail/holes.js';
import type { Cut } from './plan-cuts.js';

/** The service can't write while space is freed, so that is done in steps of this size. */
const stepBytes = 64 * 2 ** 20;
/** This much of a hole stays, so that a reader that starts over sees no line twice. */
const keptHoleBytes = 2 * 2 ** 20;
const timeoutMs = 60_000;

/** How a file is cut. */
export interface CutOptions {
  /** Also shortens the file once its hole is large. No reader may be before the cut, and the program must append. */
  readonly collapse?: boolean;
  /** Counts the removed lines from this offset on. Default: none. */
  readonly countFrom?: number | undefined;
}

/**
 * Frees the disk space of a cut. Trimming punches a hole between two lines, so that offsets stay valid and the program
 * needn't reopen its file. Resolves with the counted lines, and throws if the file system has no holes.
 */
export async function cutFile({ file, upTo, action }: Cut, options: CutOptions): Promise<number> {
  // The service may own the directory, and must not get other files changed through links.
  const handle = await open(file.path, constants.O_RDWR | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const { ino, size, nlink } = await handle.stat();
    if (ino !== file.inode || size < file.size) return 0;
    if (action === 'delete') {
      await unlink(file.path);
      return await countLines(handle, options.countFrom ?? size, size);
    }
    if (nlink > 1) throw new Error('it has another hard link');
    return await trim(handle, upTo, options);
  } finally {
    await handle.close();
  }
}

async function trim(handle: FileHandle, upTo: number, options: CutOptions): Promise<number> {
  const head = await read(handle, 0, keptHeadBytes);
  const start = Math.max(head.indexOf(0x0a, fingerprintBytes) + 1, fingerprintBytes);
  // A position is also recognized by the bytes before it.
  const searchFrom = upTo - fingerprintBytes - keptHeadBytes;
  if (searchFrom <= start) return 0;
  const end = searchFrom + (await read(handle, searchFrom, keptHeadBytes)).lastIndexOf(0x0a);
  const lines = await countLines(handle, Math.max(start, options.countFrom ?? end + 1), end + 1);
  for (let done = await endOfHole(handle, start); done < end; done += stepBytes)
    await fallocate(handle, '--punch-hole', start, Math.min(end, done + stepBytes) - start);
  const spare = Math.floor((end - keptHoleBytes) / collapseBytes) * collapseBytes;
  if (options.collapse === true && spare > 0 && (await handle.stat()).size - end < collapseBytes / 2) {
    // Otherwise the kernel writes the file's data while the service waits.
    await handle.datasync();
    // Only ext4 and XFS can do this. Of the usual file systems, only ext4 has a length limit that a log can reach.
    await fallocate(handle, '--collapse-range', keptHeadBytes, spare).catch(() => undefined);
  }
  return lines;
}

async function read(handle: FileHandle, offset: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(length), 0, length, offset);
  return buffer.subarray(0, bytesRead);
}

async function countLines(handle: FileHandle, from: number, to: number): Promise<number> {
  let lines = 0;
  for (let offset = from; offset < to;) {
    const bytes = beforeHole(await read(handle, offset, Math.min(2 ** 20, to - offset)), offset);
    if (bytes.length === 0) break;
    if (startsWithHole(bytes)) {
      offset = await endOfHole(handle, offset);
      continue;
    }
    for (let at = bytes.indexOf(0x0a); at >= 0; at = bytes.indexOf(0x0a, at + 1)) lines += 1;
    offset += bytes.length;
  }
  return lines;
}

async function fallocate({ fd }: FileHandle, mode: string, offset: number, length: number): Promise<void> {
  const range = ['--offset', String(offset), '--length', String(length)];
  let complaint: string | undefined;
  const result = await runCommand(['fallocate', mode, ...range, `/proc/${process.pid}/fd/${fd}`], {
    timeoutMs,
    onLine: (line) => {
      complaint = line;
    },
  });
  const failure = failureOf('fallocate', result, timeoutMs);
  if (failure !== undefined) throw new Error(complaint ?? failure);
}
