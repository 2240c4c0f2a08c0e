import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Logger } from 'pino';
import type { SplitLine } from '../../host/line-splitter.js';
import { fileEvent } from './file-watch.js';
import { asFilePosition, type FilePosition, freeKey, isInodeOf } from './fingerprint.js';
import { keepLooking } from './keep-looking.js';
import type { LineSink } from './line-sink.js';
import { LogFile } from './log-file.js';
import { TailedFile } from './tailed-file.js';

/** Options of a tail. */
export interface FileTailOptions {
  readonly path: string;
  /** Prefix of the keys of this tail's positions. The inode that a file had at first follows it. */
  readonly keyPrefix: string;
  readonly sink: LineSink;
  readonly logger: Logger;
  /** Wait between two checks of a file that is being written, milliseconds. Default 250. */
  readonly busyMs?: number;
  /** Longest wait between two checks of an idle file, milliseconds. Default 2000. */
  readonly quietMs?: number;
  /** A renamed file is closed after this time without new data, milliseconds. Default 10000. */
  readonly drainMs?: number;
  /** Whether somebody waits for the next lines, so that a busy file is checked more often. Default: never. */
  readonly isAwaited?: () => boolean;
  /** Most files of a pattern that are followed. Default 1000. */
  readonly maxFiles?: number;
  readonly now?: () => number;
}

/** Wait between two checks while somebody waits for the lines, milliseconds. */
const awaitedMs = 25;

/** The options with their defaults. */
export function tailOptions(options: FileTailOptions): Required<FileTailOptions> {
  return {
    busyMs: 250,
    quietMs: 2000,
    drainMs: 10_000,
    maxFiles: 1000,
    isAwaited: () => false,
    now: Date.now,
    ...options,
  };
}

/** How long to wait after a check that found new data, milliseconds. */
export function busyWait({ busyMs, isAwaited }: Required<FileTailOptions>): number {
  return isAwaited() ? Math.min(busyMs, awaitedMs) : busyMs;
}

/**
 * Follows a log file by its path. After rotation by rename, it reads the old file to its end, even if the
 * agent wasn't running at the time. After truncation, it reads the missing part from the copy. Each line goes
 * to the sink exactly once, with the position after it.
 */
export class FileTail {
  readonly #options: Required<FileTailOptions>;
  readonly #abort = new AbortController();
  #current: LogFile | undefined;
  #draining: LogFile[] = [];
  #seenBefore = false;
  /** When the file at the path was last modified, as of the last check. */
  #modifiedMs: number | undefined;
  #running: Promise<void> | undefined;

  constructor(options: FileTailOptions) {
    this.#options = tailOptions(options);
  }

  /** Starts. Failures are logged and retried. */
  start(): void {
    this.#running ??= this.#run();
  }

  /** Stops and closes the files. Lines that the sink hasn't accepted are read again next time. */
  async stop(): Promise<void> {
    this.#abort.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { path, logger, quietMs } = this.#options;
    let recovered = false;
    await keepLooking(this.#abort.signal, {
      look: async () => {
        if (!recovered) await this.#recover();
        recovered = true;
        return this.#pass();
      },
      // A file that can't be opened always looks changed, so a watch would end at once.
      rest: (moved, hasFailed) =>
        hasFailed ? fileEvent(undefined, quietMs, this.#abort.signal) : this.#wait(moved),
      failed: (error) => logger.warn({ err: error, file: path }, 'reading a log file failed'),
    });
    await this.#closeAll();
  }

  get #logs(): LogFile[] {
    return this.#current === undefined ? [...this.#draining] : [this.#current, ...this.#draining];
  }

  async #closeAll(): Promise<void> {
    const open = this.#logs;
    this.#current = undefined;
    this.#draining = [];
    for (const log of open) await log.file.close();
  }

  async #wait(moved: boolean): Promise<void> {
    const { path, quietMs } = this.#options;
    if (moved) return await fileEvent(undefined, busyWait(this.#options), this.#abort.signal);
    const watched = this.#current === undefined ? undefined : path;
    const wait = this.#draining.length > 0 ? Math.min(quietMs, 500) : quietMs;
    await fileEvent(watched, wait, this.#abort.signal, async (isLate) =>
      isLate && !this.#isSettled ? true : ((await this.#hasChanged()) ?? isLate),
    );
  }

  /** Nothing is left to do until the file changes. */
  get #isSettled(): boolean {
    return this.#draining.length === 0 && this.#current?.file.hasUnfinishedLine === false;
  }

  /** Undefined if there is no file at the path. */
  async #hasChanged(): Promise<boolean | undefined> {
    const found = await stat(this.#options.path).catch(() => undefined);
    if (found === undefined || this.#current === undefined) return undefined;
    const { file } = this.#current;
    return found.ino !== file.inode || found.size !== file.readTo || found.mtimeMs !== this.#modifiedMs;
  }

  /** Opens the files that an earlier run was reading, even if they were renamed or restored from a copy. */
  async #recover(): Promise<void> {
    const { path, keyPrefix, sink, logger } = this.#options;
    // Start over after an incomplete recovery.
    await this.#closeAll();
    const known = sink.positions(keyPrefix);
    this.#seenBefore = known.size > 0;
    const candidates = known.size > 0 ? await rotatedNames(path) : [];
    const missing = new Map<string, FilePosition | undefined>();
    for (const [key, value] of known) {
      const position = asFilePosition(value);
      const file = position && (await findFile(candidates, position));
      if (file === undefined) missing.set(key, position);
      else await this.#continue(file, key);
    }
    for (const [key, position] of missing) {
      const taken = this.#logs.map(({ file }) => file.inode);
      const file = position && (await findRestored(path, position, taken));
      if (file !== undefined) {
        await this.#continue(file, key);
        continue;
      }
      await sink.mark({ [key]: null });
      logger.warn({ file: path, position }, 'a log file was removed before all of it was read');
    }
  }

  async #continue(file: TailedFile, key: string): Promise<void> {
    const isCurrent = (await stat(this.#options.path).catch(() => undefined))?.ino === file.inode;
    if (isCurrent && this.#current === undefined) this.#current = this.#logOf(file, key);
    else this.#draining.push(this.#logOf(file, key));
  }

  /** Checks all files once. Returns whether there was new data. */
  async #pass(): Promise<boolean> {
    await this.#follow();
    let moved = false;
    for (const draining of [...this.#draining]) {
      if (await this.#drain(draining)) moved = true;
    }
    if (this.#current === undefined) return moved;
    await this.#noticeTruncation(this.#current);
    return (await this.#read(this.#current)) || moved;
  }

  /**
   * Reads lines that were truncated before they were read from the copy that `copytruncate` made, unless that
   * is already compressed.
   */
  async #noticeTruncation(log: LogFile): Promise<void> {
    const before = log.file.position;
    const rest = await log.file.noticeTruncation();
    if (rest === undefined) return;
    const { path, sink, logger } = this.#options;
    logger.info({ file: path }, 'the log file was truncated; reading it from the beginning');
    const copy = await findCopy(path, before, [log.file.inode]);
    const lines = copy === undefined ? (rest.line === undefined ? [] : [rest.line]) : await readCopy(copy);
    const at = { key: log.key, position: log.file.position };
    await sink.append(
      lines.map(({ end: _, ...line }) => ({ ...line, ...at })),
      this.#abort.signal,
    );
    // These lines can't be read again, so the last one must not wait for a continuation.
    if (lines.length > 0) await sink.mark({ [at.key]: at.position });
  }

  /** Opens the file at the path if it is a new one. */
  async #follow(): Promise<void> {
    const { path, keyPrefix, sink } = this.#options;
    const found = await stat(path).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return undefined;
      throw error;
    });
    this.#modifiedMs = found?.mtimeMs;
    if (found === undefined || found.ino === this.#current?.file.inode) {
      if (!this.#seenBefore) this.#options.logger.debug({ file: path }, 'waiting for a log file');
      this.#seenBefore = true; // a file that appears later is read from its beginning
      return;
    }
    const fromBeginning = this.#seenBefore || found.birthtimeMs >= sink.since;
    const opened = await TailedFile.open(path, fromBeginning ? 'beginning' : 'end');
    const key = freeKey(
      keyPrefix,
      opened.inode,
      this.#logs.map((log) => log.key),
    );
    if (this.#current !== undefined) this.#draining.push(this.#current);
    this.#current = this.#logOf(opened, key);
    this.#seenBefore = true;
    await sink.mark({ [key]: await opened.fullPositionAt(opened.readTo) });
  }

  async #drain(log: LogFile): Promise<boolean> {
    if (await this.#read(log)) return true;
    if (this.#options.now() - log.grownAt < this.#options.drainMs) return false;
    await log.finish(this.#abort.signal);
    await this.#options.sink.mark({ [log.key]: null });
    await log.file.close();
    this.#draining = this.#draining.filter((other) => other !== log);
    return false;
  }

  #read(log: LogFile): Promise<boolean> {
    return log.read(this.#abort.signal, this.#options.now);
  }

  #logOf(file: TailedFile, key: string): LogFile {
    return new LogFile(file, key, this.#options.sink, this.#options.now());
  }
}

/**
 * The path, and names next to it that start with the same name: rotation may have renamed the file to one of
 * them.
 */
async function rotatedNames(path: string): Promise<string[]> {
  const directory = dirname(path);
  const names = await readdir(directory).catch(() => []);
  return names.filter((name) => name.startsWith(basename(path))).map((name) => join(directory, name));
}

async function findFile(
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

/** The file with the same content under another inode. `taken`: inodes of files that are being read. */
async function findRestored(
  path: string,
  position: FilePosition,
  taken: readonly number[],
): Promise<TailedFile | undefined> {
  const info = await stat(path).catch(() => undefined);
  // It was truncated. Its key has to stay with it, because requests are counted by key.
  if (info !== undefined && isInodeOf(position, info)) return undefined;
  return findCopy(path, position, taken);
}

/**
 * The file at the path, or else the newest next to it, that continues where the original was read to; undefined if
 * there is none. `except`: inodes.
 */
async function findCopy(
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

async function readCopy(copy: TailedFile): Promise<SplitLine[]> {
  const lines: SplitLine[] = [];
  const buffer = Buffer.allocUnsafe(64 * 1024);
  try {
    for (let piece = await copy.read(buffer); piece.bytes > 0; piece = await copy.read(buffer))
      lines.push(...piece.lines);
    const rest = copy.flush();
    return rest === undefined ? lines : [...lines, rest];
  } finally {
    await copy.close();
  }
}
