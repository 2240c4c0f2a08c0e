import { setTimeout as pause } from 'node:timers/promises';
import { busyWait, type FileTailOptions, tailOptions } from './file-tail.js';
import { asFilePosition, type FilePosition, freeKey } from './fingerprint.js';
import { keepLooking } from './keep-looking.js';
import { LogFile, restMs } from './log-file.js';
import { type FoundFile, MatchingFiles } from './matching-files.js';
import { TailedFile } from './tailed-file.js';

/** An idle file is closed after this time, milliseconds. */
const idleMs = 60_000;
/** Most files that stay open between two checks. */
const mostOpen = 64;

/** What is known about a file, by inode. */
interface Known {
  readonly key: string;
  /** Size when it was last read; another one means new data. */
  size: number;
  /** Where to continue once it is closed. Default: at `size`. */
  position?: FilePosition | undefined;
  log?: LogFile;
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
    const { quietMs, path, keyPrefix, sink, logger } = this.#options;
    for (const [key, value] of sink.positions(keyPrefix)) {
      const position = asFilePosition(value);
      if (position !== undefined) this.#stored.set(key, position);
    }
    await keepLooking(signal, {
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
    const oldBefore = this.#isFirst ? this.#options.sink.since : this.#files.leftOutBefore;
    const files = await this.#files.list(this.#abort.signal);
    const errors: unknown[] = [];
    const each = async (some: readonly FoundFile[], step: (file: FoundFile) => Promise<void>) => {
      for (const file of some) {
        this.#abort.signal.throwIfAborted();
        await step(file).catch((error: unknown) => errors.push(error));
      }
    };
    if (this.#stored.size > 0 && files.length > 0) {
      await each(files, (file) => this.#recognize(file, 'inode'));
      await each(files, (file) => this.#recognize(file, 'content'));
      if (errors.length === 0) await this.#dropStored();
    }
    let isNew = false;
    const check = async (file: FoundFile) => {
      const known = this.#known.get(file.info.ino) ?? (await this.#meet(file, oldBefore));
      if (await this.#check(file, known)) isNew = true;
    };
    const earlier = this.#truncated.length;
    // Known files come first, so that a truncation is noticed before its copy.
    const isKnown = ({ info }: FoundFile) => Number(this.#known.has(info.ino));
    await each(
      files.toSorted((a, b) => isKnown(b) - isKnown(a)),
      check,
    );
    this.#truncated.splice(0, earlier);
    this.#isFirst = false;
    const present = new Set(files.map(({ info }) => info.ino));
    for (const [inode, known] of this.#known) if (!present.has(inode)) await this.#forget(inode, known);
    if (errors.length > 0) throw errors[0];
    return isNew;
  }

  /** Gives a file its position from an earlier run, if it has one. */
  async #recognize({ path, info }: FoundFile, by: 'inode' | 'content'): Promise<void> {
    if (this.#known.has(info.ino)) return;
    const stored = [...this.#stored];
    const own = stored.find(([, { i }]) => i === info.ino)?.[1];
    const { file, from } =
      by === 'inode'
        ? { file: own && (await TailedFile.resume(path, own)), from: own }
        : ((await TailedFile.resumeCopy(path, [...this.#stored.values()])) ?? {});
    const key = stored.find(([, position]) => position === from)?.[0];
    if (file === undefined || key === undefined) return;
    const position = await file.fullPositionAt(file.readTo).finally(() => file.close());
    this.#stored.delete(key);
    this.#known.set(info.ino, { key, size: position.o, position });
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
    const taken = [...this.#known.values()].map(({ key }) => key);
    const known: Known = {
      key: freeKey(keyPrefix, info.ino, taken),
      size: copy?.readTo ?? (isOld ? info.size : 0),
    };
    this.#stored.delete(known.key);
    this.#known.set(info.ino, known);
    if (known.size === 0) return known;
    // Without a position, a restored copy of this file would look new.
    const file = copy ?? (await TailedFile.open(path, known.size));
    known.position = await file.fullPositionAt(file.readTo).finally(() => file.close());
    await sink.mark({ [known.key]: known.position });
    return known;
  }

  async #check({ path, info }: FoundFile, known: Known): Promise<boolean> {
    if (known.log === undefined && info.size === known.size) return false;
    const { now } = this.#options;
    const log = known.log ?? (await this.#reopen(path, known));
    const isNew = await this.#read(known);
    if (!isNew && now() - log.grownAt > idleMs) await this.#close(known, true);
    else if (this.#open > mostOpen) await this.#close(known, now() - info.mtimeMs > restMs);
    return isNew;
  }

  async #read(known: Known): Promise<boolean> {
    const { log } = known;
    if (log === undefined) return false;
    if ((await log.file.noticeTruncation()) !== undefined) this.#startOver(known);
    const before = log.sent;
    const isNew = await log.read(this.#abort.signal, this.#options.now);
    if (log.sent !== before) known.position = log.sent;
    return isNew;
  }

  #startOver(known: Known): void {
    if (known.position !== undefined) this.#truncated.push(known.position);
    known.position = undefined;
    known.size = 0;
  }

  async #reopen(path: string, known: Known): Promise<LogFile> {
    const { position } = known;
    // Where creation times are unknown, Node reports the time of the last change. Then only the content tells.
    const resumed =
      position &&
      ((await TailedFile.resume(path, position)) ?? (await TailedFile.resumeCopy(path, [position]))?.file);
    if (position !== undefined && resumed === undefined) this.#startOver(known);
    const file = resumed ?? (await TailedFile.open(path, known.size));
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

  /**
   * The file was removed, or its new name doesn't match. It is still read while it is open, for late lines.
   */
  async #forget(inode: number, known: Known): Promise<void> {
    const { now, drainMs, sink } = this.#options;
    if (await this.#read(known)) return;
    if (known.log !== undefined && now() - known.log.grownAt < drainMs) return;
    await this.#close(known, true);
    this.#known.delete(inode);
    await sink.mark({ [known.key]: null });
  }
}
