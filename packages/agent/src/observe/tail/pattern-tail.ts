import { setTimeout as pause } from 'node:timers/promises';
import type { SplitLine } from '../../host/line-splitter.js';
import { busyWait, type FileTailOptions, tailOptions } from './file-tail.js';
import { asFilePosition, type FilePosition, freeKey, isInodeOf } from './fingerprint.js';
import { LogFile, restMs } from './log-file.js';
import { type FoundFile, MatchingFiles } from './matching-files.js';
import { pollUntilAborted } from './poll.js';
import { findFile, mayStillGrow, rotatedNames, sendTruncated } from './rotated-files.js';
import { TailedFile } from './tailed-file.js';

/** An idle file is closed after this time, milliseconds. */
const idleMs = 60_000;
/** Most files that stay open between two checks. */
const mostOpen = 64;
/** How long positions of an earlier run wait for their files, milliseconds. A volume may be mounted late. */
const storedMs = 15 * 60_000;
/** Follows the prefix in the key under which `leftOutBefore` is saved. */
const leftOutKey = 'left-out';

/** What is known about a file, by inode. */
interface Known {
  readonly key: string;
  /** Its last name that matched the pattern. */
  path: string;
  /** Size when it was last read; another one means new data. -1 if it was truncated before the start. */
  size: number;
  /** Where to continue once it is closed. Default: at `size`. */
  position?: FilePosition | undefined;
  log?: LogFile;
  /** Once it no longer matches: since when it has had no new lines. */
  quietSince?: number | undefined;
}

/**
 * Follows all log files that match a pattern with `*`, such as one file per day. A file that is renamed within the
 * pattern, or restored from a copy, is read only once.
 */
export class PatternTail {
  readonly #options: Required<FileTailOptions>;
  readonly #abort = new AbortController();
  readonly #files: MatchingFiles;
  readonly #known = new Map<number, Known>();
  /** Positions of an earlier run whose files weren't found yet, by key. */
  readonly #stored = new Map<string, FilePosition>();
  /** How far files were read that were truncated since the last check. Their copies may match the pattern. */
  #truncated: FilePosition[] = [];
  #storedUntil = 0;
  /** Files that couldn't be compared with those positions, by inode, each with the `oldBefore` of the first try. */
  #postponed = new Map<number, number>();
  /** As saved in the sink. */
  #leftOutBefore = 0;
  #open = 0;
  #isFirst = true;
  #running: Promise<void> | undefined;

  /** `path` is the pattern. */
  constructor(options: FileTailOptions) {
    this.#options = tailOptions(options);
    this.#files = new MatchingFiles(this.#options);
  }

  start(): void {
    this.#running ??= this.#run();
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#abort;
    const { quietMs, path, keyPrefix, sink, logger, now } = this.#options;
    this.#storedUntil = now() + storedMs;
    for (const [key, value] of sink.positions(keyPrefix)) {
      const position = asFilePosition(value);
      if (position !== undefined) this.#stored.set(key, position);
      if (key === keyPrefix + leftOutKey) this.#leftOutBefore = Number(value['before']);
    }
    await pollUntilAborted(signal, {
      look: () => this.#pass(),
      rest: (isNew) =>
        pause(isNew ? busyWait(this.#options) : quietMs, undefined, { signal, ref: false }).catch(
          () => undefined,
        ),
      failed: (error) => logger.warn({ err: error, file: path }, 'reading log files failed'),
    });
    for (const { log } of this.#known.values()) await log?.file.close();
  }

  /** Checks all files once, also if one of them fails. Resolves with whether there was new data. */
  async #pass(): Promise<boolean> {
    const { sink, now } = this.#options;
    const oldBefore = Math.max(this.#isFirst ? sink.since : 0, this.#leftOutBefore);
    const oldBeforeOf = ({ info }: FoundFile) => this.#postponed.get(info.ino) ?? oldBefore;
    const files = await this.#files.list(this.#abort.signal);
    const errors: unknown[] = [];
    const failed = new Map<number, number>();
    const each = async (some: readonly FoundFile[], step: (file: FoundFile) => Promise<void>) => {
      for (const file of some) {
        this.#abort.signal.throwIfAborted();
        if (failed.has(file.info.ino)) continue;
        await step(file).catch((error: unknown) => {
          errors.push(error);
          failed.set(file.info.ino, oldBeforeOf(file));
        });
      }
    };
    const isKnown = ({ info }: FoundFile) => this.#known.has(info.ino);
    if (this.#stored.size > 0 && files.length > 0) {
      await each(files, (file) => this.#recognize(file, 'inode'));
      // A truncated file gets its key before its copy can take it.
      const unknown = files.filter((file) => !isKnown(file));
      await each(
        firstThose(unknown, (file) => this.#storedOf(file) !== undefined),
        (file) => this.#recognize(file, 'content'),
      );
      if (errors.length === 0 && now() >= this.#storedUntil) await this.#dropStored();
    }
    let isNew = false;
    const earlier = this.#truncated.length;
    // Known files come first, so that a truncation is noticed before its copy.
    await each(firstThose(files, isKnown), async (file) => {
      const known = this.#known.get(file.info.ino) ?? (await this.#meet(file, oldBeforeOf(file)));
      if (await this.#check(file, known)) isNew = true;
    });
    this.#truncated.splice(0, earlier);
    this.#postponed = failed;
    this.#isFirst = false;
    await this.#saveLeftOut();
    const present = new Set(files.map(({ info }) => info.ino));
    const listed = new Map<string, string[]>();
    for (const [inode, known] of this.#known)
      if (!present.has(inode)) await this.#forget(inode, known, listed);
    if (errors.length > 0) throw errors[0];
    return isNew;
  }

  async #saveLeftOut(): Promise<void> {
    const { sink, keyPrefix } = this.#options;
    const before = this.#files.leftOutBefore;
    if (before === this.#leftOutBefore) return;
    await sink.mark({ [keyPrefix + leftOutKey]: { before } });
    this.#leftOutBefore = before;
  }

  /** The key and position that an earlier run had for this inode. */
  #storedOf({ info }: FoundFile): [string, FilePosition] | undefined {
    return [...this.#stored].find(([, position]) => isInodeOf(position, info));
  }

  /** Gives a file its position from an earlier run, if it has one. */
  async #recognize(found: FoundFile, by: 'inode' | 'content'): Promise<void> {
    const { path, info } = found;
    if (this.#known.has(info.ino)) return;
    const [ownKey, own] = this.#storedOf(found) ?? [];
    const { file, from } =
      by === 'inode'
        ? { file: own && (await TailedFile.resume(path, own)), from: own }
        : ((await TailedFile.resumeCopy(path, [...this.#stored.values()])) ?? {});
    const key = [...this.#stored].find(([, position]) => position === from)?.[0];
    if (file !== undefined && key !== undefined) {
      const position = await file.fullPositionAt(file.readTo).finally(() => file.close());
      this.#stored.delete(key);
      this.#known.set(info.ino, { key, path, size: position.o, position });
    } else if (by === 'content' && ownKey !== undefined) {
      this.#stored.delete(ownKey);
      this.#known.set(info.ino, { key: ownKey, path, size: -1, position: own });
    }
  }

  async #dropStored(): Promise<void> {
    if (this.#stored.size === 0) return;
    await this.#options.sink.mark(Object.fromEntries([...this.#stored.keys()].map((key) => [key, null])));
    this.#stored.clear();
  }

  /** A file from before `oldBefore` is read from its end, and a copy from where its original was truncated. */
  async #meet({ path, info }: FoundFile, oldBefore: number): Promise<Known> {
    const { sink, keyPrefix } = this.#options;
    const copy = (await TailedFile.resumeCopy(path, this.#truncated))?.file;
    const isOld = Math.min(info.birthtimeMs, info.mtimeMs) < oldBefore;
    const taken = [...this.#known.values()].map(({ key }) => key).concat([...this.#stored.keys()]);
    const known: Known = {
      key: freeKey(keyPrefix, info.ino, taken),
      path,
      size: copy?.readTo ?? (isOld ? info.size : 0),
    };
    this.#known.set(info.ino, known);
    // Without a position, this file could look old after a restart, and a restored copy of it would look new.
    const file = copy ?? (await TailedFile.open(path, known.size));
    const position = await file.fullPositionAt(file.readTo).finally(() => file.close());
    if (position.i !== info.ino) return known;
    known.position = position;
    await sink.mark({ [known.key]: position });
    return known;
  }

  async #check(found: FoundFile, known: Known): Promise<boolean> {
    const { path, info } = found;
    known.path = path;
    known.quietSince = undefined;
    if (known.log === undefined && info.size === known.size) return false;
    const { now } = this.#options;
    const log = known.log ?? (await this.#reopen(found, known));
    if (log === undefined) return false;
    const isNew = await this.#read(known);
    if (!isNew && now() - log.grownAt > idleMs) await this.#close(known, true);
    else if (this.#open > mostOpen) await this.#close(known, now() - info.mtimeMs > restMs);
    return isNew;
  }

  async #read(known: Known): Promise<boolean> {
    const { log } = known;
    if (log === undefined) return false;
    const rest = await log.file.noticeTruncation();
    if (rest !== undefined) await this.#startOver(known, log, rest.line);
    const before = log.sent;
    const isNew = await log.read(this.#abort.signal, this.#options.now);
    if (log.sent !== before) known.position = log.sent;
    return isNew;
  }

  async #startOver(known: Known, log: LogFile, rest?: SplitLine): Promise<void> {
    const { path, position: before } = known;
    known.position = undefined;
    known.size = 0;
    if (before === undefined) return;
    const truncation = { path, log, before, rest, taken: [...this.#known.keys()] };
    this.#truncated.push(await sendTruncated(truncation, this.#options.sink, this.#abort.signal));
  }

  /** Undefined if another file has taken the path since it was listed. */
  async #reopen({ path, info }: FoundFile, known: Known): Promise<LogFile | undefined> {
    const { position } = known;
    // Where creation times are unknown, Node reports the time of the last change. Then only the content tells.
    const resumed =
      position &&
      ((await TailedFile.resume(path, position)) ?? (await TailedFile.resumeCopy(path, [position]))?.file);
    const file = resumed ?? (await TailedFile.open(path, position === undefined ? known.size : 0));
    if (file.inode !== info.ino) {
      await file.close();
      return undefined;
    }
    const log = this.#keepOpen(known, file);
    if (position !== undefined && resumed === undefined) await this.#startOver(known, log);
    return log;
  }

  #keepOpen(known: Known, file: TailedFile): LogFile {
    known.log = new LogFile(file, known.key, this.#options.sink, this.#options.now());
    this.#open += 1;
    return known.log;
  }

  /** It is opened again when it grows. `isIdle`: a last line without a line end is sent, and not read again. */
  async #close(known: Known, isIdle: boolean): Promise<void> {
    const { log } = known;
    if (log === undefined) return;
    if (isIdle) await log.finish(this.#abort.signal);
    known.size = log.file.position.o;
    known.position = await log.file.fullPositionAt(known.size);
    delete known.log;
    this.#open -= 1;
    await log.file.close();
  }

  /** The file was removed or left out, or its new name doesn't match. It is read until no more lines arrive. */
  async #forget(inode: number, known: Known, listed: Map<string, string[]>): Promise<void> {
    const { now, drainMs, sink } = this.#options;
    const { path, position } = known;
    if (known.log === undefined && position !== undefined) {
      const file =
        (await findFile([path], position)) ?? (await findFile(await rotatedNames(path, listed), position));
      if (file !== undefined) this.#keepOpen(known, file);
    }
    await this.#read(known);
    if (known.quietSince === undefined || known.position !== position) known.quietSince = now();
    const isDone = now() - known.quietSince >= drainMs && !(await mayStillGrow(path, known.position));
    if (isDone || this.#open > mostOpen) await this.#close(known, isDone);
    if (!isDone) return;
    this.#known.delete(inode);
    await sink.mark({ [known.key]: null });
  }
}

/** The files that pass the test, and then the others. */
function firstThose(files: readonly FoundFile[], test: (file: FoundFile) => boolean): FoundFile[] {
  return [...files.filter(test), ...files.filter((file) => !test(file))];
}
