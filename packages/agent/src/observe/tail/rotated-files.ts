import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { SplitLine } from '../../host/line-splitter.js';
import type { FilePosition } from './fingerprint.js';
import type { LineSink } from './line-sink.js';
import type { LogFile } from './log-file.js';
import { TailedFile } from './tailed-file.js';

/**
 * The path, and names next to it that start with the same name: rotation may have renamed the file to one of
 * them. `listed`: names by directory, to share between calls.
 */
export async function rotatedNames(
  path: string,
  listed: Map<string, string[]> = new Map(),
): Promise<string[]> {
  const [directory, start] = [dirname(path), basename(path)];
  const names = listed.get(directory) ?? (await readdir(directory).catch(() => []));
  listed.set(directory, names);
  return names.filter((name) => name.startsWith(start)).map((name) => join(directory, name));
}

/** A program writes to its renamed log until it is told to reopen it, which a new file with content proves. */
export async function mayStillGrow(path: string, renamed: FilePosition | undefined): Promise<boolean> {
  return (renamed?.o ?? 0) > 0 && (await stat(path).catch(() => undefined))?.size === 0;
}

/** Opens the candidate in which the position was taken. */
export async function findFile(
  candidates: readonly string[],
  position: FilePosition,
): Promise<TailedFile | undefined> {
  for (const candidate of candidates) {
    const found = await stat(candidate).catch(() => undefined);
    if (found?.ino !== position.i || !found.isFile()) continue;
    const file = await TailedFile.resume(candidate, position).catch(() => undefined);
    if (file !== undefined) return file;
  }
  return undefined;
}

/**
 * The file at the path, or else the newest next to it, that continues where the original was read to; undefined if
 * there is none. `except`: inodes.
 */
export async function findCopy(
  path: string,
  position: FilePosition,
  except: readonly number[],
): Promise<TailedFile | undefined> {
  const found: { candidate: string; rank: number }[] = [];
  for (const candidate of await rotatedNames(path)) {
    const info = await stat(candidate).catch(() => undefined);
    if (info?.isFile() && !except.includes(info.ino))
      found.push({ candidate, rank: candidate === path ? Number.MAX_VALUE : info.mtimeMs });
  }
  for (const { candidate } of found.sort((a, b) => b.rank - a.rank)) {
    const copy = await TailedFile.resumeCopy(candidate, [position]).catch(() => undefined);
    if (copy !== undefined) return copy.file;
  }
  return undefined;
}

/** A file that was truncated, and is now at its beginning. */
export interface Truncation {
  readonly path: string;
  readonly log: LogFile;
  /** How far it had been read. */
  readonly before: FilePosition;
  /** The line that had been read in part. */
  readonly rest?: SplitLine | undefined;
  /** Inodes of files that are being read. */
  readonly taken: readonly number[];
}

/**
 * Sends the unread lines from the copy that `copytruncate` made, unless that is already compressed. They keep the
 * file's key, because requests are counted by key. Resolves with how far the old content has been read.
 */
export async function sendTruncated(
  { path, log, before, rest, taken }: Truncation,
  sink: LineSink,
  signal: AbortSignal,
): Promise<FilePosition> {
  const { key, file } = log;
  const copy = await findCopy(path, before, taken);
  let last = rest;
  if (copy !== undefined) {
    // With the original's inode, a restart notices the truncation again and continues in the copy.
    const placed = ({ end, ...line }: SplitLine) => ({
      ...line,
      key,
      position: { ...copy.positionAt(end), i: file.inode },
    });
    last = await readCopy(copy, (lines) => sink.append(lines.map(placed), signal));
  }
  if (last !== undefined) {
    const { end: _, ...line } = last;
    await sink.append([{ ...line, key, position: file.position }], signal);
    // This line can't be read again, so it must not wait for a continuation.
    await sink.mark({ [key]: file.position });
  }
  return copy?.position ?? before;
}

/** Passes on all lines except the last one, and resolves with that. */
async function readCopy(
  copy: TailedFile,
  send: (lines: readonly SplitLine[]) => Promise<void>,
): Promise<SplitLine | undefined> {
  const buffer = Buffer.allocUnsafe(64 * 1024);
  let held: SplitLine[] = [];
  try {
    for (;;) {
      const { lines, bytes } = await copy.read(buffer);
      held = held.concat(bytes > 0 ? lines : (copy.flush() ?? []));
      if (held.length > 1) await send(held.splice(0, held.length - 1));
      if (bytes === 0) return held[0];
    }
  } finally {
    await copy.close();
  }
}
