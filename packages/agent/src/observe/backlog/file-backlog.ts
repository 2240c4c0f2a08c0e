import { stat } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { maxLineBytes } from '../../host/line-splitter.js';
import { isPattern, namesAt } from '../../host/name-pattern.js';
import type { FilePosition } from '../tail/fingerprint.js';
import { offsetAfterCollapse } from '../tail/holes.js';
import { cutFile } from './cut-file.js';
import { withinDiskShare } from './disk-share.js';
import type { DroppingSink } from './dropping-sink.js';
import { type Cut, planCuts } from './plan-cuts.js';
import { QueueAge } from './queue-age.js';
import { rotateFile } from './rotate-file.js';
import { fileAt, offsetsIn, type SourceFile, sourceFiles } from './source-files.js';

/** The tail of a source, as far as its files depend on it. */
export interface Reader {
  readonly sink: DroppingSink;
  /** How far lines were passed on or dropped. */
  sent(): FilePosition[];
  /** How far requests were counted. */
  counted(): FilePosition[];
}

/** How often the files are listed without a reason, milliseconds. */
const listMs = 60_000;
/** How long a tail may keep a deleted file on the disk, milliseconds. */
const deletedMs = 60_000;
/** A file that its program reopens is rotated at this share of the limit, so that two rotated copies fit. */
const rotatedShare = 0.45;
const passMs = 500;
const pollMs = 20;

/**
 * Measures what is unread in the files of one source, and keeps them within their size limit. Nothing is removed
 * before the tail has passed it. If the tail is waiting, it is told to drop lines.
 */
export class FileBacklog {
  unreadBytes = 0;
  /** When the oldest unread line was written, at the latest. */
  unreadSince: number | undefined;
  readonly #path: string;
  readonly #maxBytes: number;
  readonly #pidFile: string | undefined;
  readonly #age = new QueueAge();
  #limit = 0;
  #listedAt = 0;
  #diskBytes = 0;
  #isCutting = false;
  #deletedSince: number | undefined;

  /** `path` may be a pattern, and `maxBytes` infinite. `pidFile`: see `LogSource.reopenedBy`. */
  constructor(path: string, maxBytes: number, pidFile?: string) {
    this.#pidFile = pidFile;
    this.#path = path;
    this.#maxBytes = maxBytes;
  }

  /** `reader` is absent if logs aren't collected. Resolves with whether the next check is urgent. */
  async check(reader: Reader | undefined, now: number): Promise<boolean> {
    const isBounded = Number.isFinite(this.#maxBytes);
    const before = this.#diskBytes;
    if (isBounded) this.#diskBytes = await this.#largestFile();
    const isFast = this.#diskBytes - before > this.#limit / 64;
    const isRotated = isBounded && (await this.#rotate(reader, now));
    const isDue =
      isRotated ||
      this.#isCutting ||
      this.#diskBytes > this.#limit ||
      Math.abs(now - this.#listedAt) >= listMs;
    if (reader?.sink.behindSince === undefined && this.unreadBytes === 0 && !(isBounded && isDue))
      return isFast;
    // Taken first, so that a position without a file can't be from a new one.
    const sent = reader?.sent() ?? [];
    const files = await sourceFiles(this.#path);
    this.#listedAt = now;
    this.#measure(files, sent, reader?.sink.behindSince, now);
    if (!isBounded) return false;
    this.#limit = withinDiskShare(this.#maxBytes, this.#path);
    const cuts = planCuts(files, this.#limit, now);
    this.#isCutting = cuts.length > 0;
    reader?.sink.dropWhere(mustGo(files, cuts, this.#abandoned(files, sent, now)));
    for (const cut of cuts) await this.#cut(cut, files, reader);
    return isFast || this.#isCutting;
  }

  /** While lines are waiting, the file is trimmed instead, which counts those that are lost. */
  async #rotate(reader: Reader | undefined, now: number): Promise<boolean> {
    const isFull = this.#limit > 0 && this.#diskBytes > this.#limit * rotatedShare;
    if (!isFull || this.#pidFile === undefined || isPattern(this.#path)) return false;
    return reader?.sink.behindSince === undefined && rotateFile(this.#path, this.#pidFile, now);
  }

  async #largestFile(): Promise<number> {
    let blocks = 0;
    for (const path of isPattern(this.#path) ? await namesAt(this.#path) : [this.#path])
      blocks = Math.max(blocks, (await stat(path).catch(() => undefined))?.blocks ?? 0);
    return blocks * 512;
  }

  #measure(files: SourceFile[], sent: FilePosition[], behindSince: number | undefined, now: number): void {
    const [newest] = files;
    const offsets = offsetsIn(files, sent);
    const unread = (file: SourceFile): number =>
      Math.max(0, file.size - (offsets.get(file) ?? (file === newest ? 0 : file.size)));
    this.unreadBytes = behindSince === undefined ? 0 : files.reduce((sum, file) => sum + unread(file), 0);
    const end = newest?.size ?? 0;
    this.unreadSince = this.#age.update(end - this.unreadBytes, end, now);
  }

  /** The positions in deleted files, once their space is needed or they have had their time. */
  #abandoned(files: SourceFile[], sent: FilePosition[], now: number): FilePosition[] {
    const deleted = sent.filter((position) => fileAt(files, position) === undefined);
    this.#deletedSince = deleted.length === 0 ? undefined : (this.#deletedSince ?? now);
    return this.#isCutting || now - (this.#deletedSince ?? now) >= deletedMs ? deleted : [];
  }

  async #cut(cut: Cut, files: SourceFile[], reader: Reader | undefined): Promise<void> {
    const upTo = reader === undefined ? cut.upTo : await passedBy(reader, cut, files);
    const isWhole = upTo === cut.upTo;
    if (cut.action === 'delete' && !isWhole) return;
    const collapse = isWhole && cut.file.path === this.#path;
    // Collapsing changes the offsets.
    if (collapse) reader?.sink.dropWhere(() => false);
    await reader?.sink.save();
    await cutFile({ ...cut, upTo }, { collapse });
  }
}

/** Gives the tail a moment to pass the cut, and resolves with how much of it can be removed. */
async function passedBy(reader: Reader, { file, upTo, action }: Cut, files: SourceFile[]): Promise<number> {
  for (let waitedMs = 0; ; waitedMs += pollMs) {
    const sent = offsetsIn(files, reader.sent()).get(file) ?? (action === 'delete' ? upTo : 0);
    const passed = Math.min(upTo, sent, offsetsIn(files, reader.counted()).get(file) ?? upTo);
    if (passed === upTo || waitedMs >= passMs) return passed;
    await pause(pollMs);
  }
}

/** A tail reads older files first, so it only reaches a cut after all of them. */
function mustGo(
  files: readonly SourceFile[],
  cuts: readonly Cut[],
  abandoned: readonly FilePosition[],
): (position: FilePosition) => boolean {
  return (position) => {
    const file = fileAt(files, position);
    if (file === undefined)
      return abandoned.some(({ i, n, h }) => i === position.i && (n < position.n || h === position.h));
    return cuts.some((cut) =>
      cut.file === file
        ? offsetAfterCollapse(position.o, file.size) <= cut.upTo + maxLineBytes
        : files.indexOf(cut.file) < files.indexOf(file),
    );
  };
}
