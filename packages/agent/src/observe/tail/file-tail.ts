import { stat } from 'node:fs/promises';
import { SerialQueue } from '@shoal/common';
import type { Logger } from 'pino';
import type { SplitLine } from '../../host/line-splitter.js';
import { fileEvent } from './file-watch.js';
import { asFilePosition, type FilePosition, freeKey, isInodeOf } from './fingerprint.js';
import type { LineSink } from './line-sink.js';
import { LogFile } from './log-file.js';
import { pollUntilAborted } from './poll.js';
import { findCopy, findFile, mayStillGrow, rotatedNames, sendTruncated } from './rotated-files.js';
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
  /** A renamed file is closed after this time without new data, unless its successor is empty, milliseconds. Default 10000. */
  readonly drainMs?: number;
  /** Whether somebody waits for the next lines, so that a busy file is checked more often. Default: never. */
  readonly isAwaited?: () => boolean;
  /** Most files of a pattern that are followed. Default 1000. */
  readonly maxFiles?: number;
  /** Opens each new file at the path even while the sink waits, which keeps deleted files on the disk. Default false. */
  readonly opensAhead?: boolean;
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
    opensAhead: false,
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
  /** Files that were at the path while the sink waited, oldest first. */
  readonly #ahead: TailedFile[] = [];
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
    await pollUntilAborted(this.#abort.signal, {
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

  get #inodes(): number[] {
    return this.#logs.map(({ file }) => file.inode);
  }

  async #closeAll(): Promise<void> {
    const open = this.#logs;
    this.#current = undefined;
    this.#draining = [];
    for (const file of [...open.map((log) => log.file), ...this.#ahead.splice(0)]) await file.close();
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
      if (position !== undefined && (await this.#recoverFromCopy(key, position))) continue;
      await sink.mark({ [key]: null });
      logger.warn({ file: path, position }, 'a log file was removed before all of it was read');
    }
  }

  /** Continues a file that was truncated, or restored under another inode. False if it is gone. */
  async #recoverFromCopy(key: string, position: FilePosition): Promise<boolean> {
    const { path } = this.#options;
    const info = await stat(path).catch(() => undefined);
    if (this.#current === undefined && info !== undefined && isInodeOf(position, info)) {
      this.#current = this.#logOf(await TailedFile.open(path, 'beginning'), key);
      await this.#sendTruncated(this.#current, position);
      return true;
    }
    const restored = await findCopy(path, position, this.#inodes);
    if (restored !== undefined) await this.#continue(restored, key);
    return restored !== undefined;
  }

  async #continue(file: TailedFile, key: string): Promise<void> {
    const isCurrent = (await stat(this.#options.path).catch(() => undefined))?.ino === file.inode;
    if (isCurrent && this.#current === undefined) this.#current = this.#logOf(file, key);
    else this.#draining.push(this.#logOf(file, key));
  }

  /** Checks all files once. Returns whether there was new data. */
  async #pass(): Promise<boolean> {
    for (let file = this.#ahead.shift(); file !== undefined; file = this.#ahead.shift())
      await this.#switchTo(file);
    await this.#follow();
    if (!this.#options.opensAhead) return this.#readAll();
    const opening = new SerialQueue();
    // Right after a rotation, there may be no file.
    const openAhead = () => opening.run(() => this.#openAhead()).catch(() => undefined);
    const timer = setInterval(openAhead, this.#options.quietMs).unref();
    try {
      return await this.#readAll();
    } finally {
      clearInterval(timer);
      await opening.idle();
    }
  }

  async #openAhead(): Promise<void> {
    const file = await TailedFile.open(this.#options.path, 'beginning');
    if ([...this.#inodes, ...this.#ahead.map(({ inode }) => inode)].includes(file.inode)) await file.close();
    else this.#ahead.push(file);
  }

  async #readAll(): Promise<boolean> {
    let moved = false;
    for (const draining of [...this.#draining]) {
      if (await this.#drain(draining)) moved = true;
    }
    if (this.#current === undefined) return moved;
    await this.#noticeTruncation(this.#current);
    const { now, drainMs } = this.#options;
    // A tail that never catches up must still close deleted files.
    const isDrained = () => this.#draining.some((log) => now() - log.grownAt >= drainMs);
    return (await this.#current.read(this.#abort.signal, now, isDrained)) || moved;
  }

  async #noticeTruncation(log: LogFile): Promise<void> {
    const before = log.file.position;
    const rest = await log.file.noticeTruncation();
    if (rest !== undefined) await this.#sendTruncated(log, before, rest.line);
  }

  async #sendTruncated(log: LogFile, before: FilePosition, rest?: SplitLine): Promise<void> {
    const { path, sink, logger } = this.#options;
    logger.info({ file: path }, 'the log file was truncated; reading it from the beginning');
    await sendTruncated({ path, log, before, rest, taken: this.#inodes }, sink, this.#abort.signal);
  }

  /** Opens the file at the path if it is a new one. */
  async #follow(): Promise<void> {
    const { path, sink } = this.#options;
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
    await this.#switchTo(await TailedFile.open(path, fromBeginning ? 'beginning' : 'end'));
  }

  async #switchTo(opened: TailedFile): Promise<void> {
    const { keyPrefix, sink } = this.#options;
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
    const { path, now, drainMs } = this.#options;
    if (now() - log.grownAt < drainMs || (await mayStillGrow(path, log.file.position))) return false;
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
