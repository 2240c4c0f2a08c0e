import type { Stats } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { LineSplitter, type SplitLine } from '../../host/line-splitter.js';
import {
  beginningTest,
  bytesBefore,
  digest,
  type FilePosition,
  fingerprintBytes,
  isInodeOf,
} from './fingerprint.js';
import { beforeHole, endOfHole, offsetAfterCollapse, startsWithHole } from './holes.js';
import { openLog } from './open-log.js';

/** After a pause this long between two reads, the file may have been truncated and filled again, milliseconds. */
const pauseMs = 100;

/** A file that continues at one of several positions. */
export interface ResumedFile {
  readonly file: TailedFile;
  readonly from: FilePosition;
}

/** An open log file that is read line by line. It can be renamed meanwhile. */
export class TailedFile {
  readonly inode: number;
  readonly #file: FileHandle;
  readonly #bornAt: number;
  #splitter: LineSplitter;
  #lineEnd: number;
  #checkedAt = 0;
  /** The first bytes, as far as they were read. */
  #head: Buffer;
  #fingerprint: { n: number; h: string };

  private constructor(file: FileHandle, info: Stats, offset: number, head: Buffer) {
    this.#file = file;
    this.inode = info.ino;
    this.#bornAt = Math.floor(info.birthtimeMs);
    this.#splitter = new LineSplitter({ offset });
    this.#lineEnd = offset;
    this.#head = head;
    this.#fingerprint = { n: head.length, h: digest(head) };
  }

  /** Opens the file and starts at its beginning, its end, or an offset. */
  static async open(path: string, from: 'beginning' | 'end' | number): Promise<TailedFile> {
    const file = await openLog(path);
    const info = await file.stat();
    const offset = from === 'beginning' ? 0 : Math.min(from === 'end' ? info.size : from, info.size);
    return new TailedFile(file, info, offset, await bytesBefore(file, Math.min(offset, fingerprintBytes)));
  }

  /**
   * Continues where an earlier reader stopped. Undefined if the file at `path` is another one. If it has the
   * same beginning but got shorter, a power cut lost its end, so reading continues at the new end.
   */
  static async resume(path: string, position: FilePosition): Promise<TailedFile | undefined> {
    return (await TailedFile.#resume(path, [position], async (_, info) => isInodeOf(position, info)))?.file;
  }

  /**
   * Opens a copy at the position in its original: the furthest of these positions up to which the content is the
   * same. Undefined if there is none.
   */
  static resumeCopy(path: string, positions: readonly FilePosition[]): Promise<ResumedFile | undefined> {
    const furthestFirst = positions.filter(({ n }) => n > 0).sort((a, b) => b.o - a.o);
    return TailedFile.#resume(
      path,
      furthestFirst,
      async ({ o, t }, { size }, file) =>
        size >= o && (t === undefined || t === digest(await bytesBefore(file, o))),
    );
  }

  static async #resume(
    path: string,
    positions: readonly FilePosition[],
    isMeant: (position: FilePosition, info: Stats, file: FileHandle) => Promise<boolean>,
  ): Promise<ResumedFile | undefined> {
    if (positions.length === 0) return undefined;
    const file = await openLog(path);
    let resumed: ResumedFile | undefined;
    try {
      const info = await file.stat();
      const head = await bytesBefore(file, Math.min(info.size, fingerprintBytes));
      for (const from of positions.filter(beginningTest(head))) {
        if (!(await isMeant(from, info, file))) continue;
        resumed = {
          file: new TailedFile(
            file,
            info,
            Math.min(offsetAfterCollapse(from.o, info.size), info.size),
            head.subarray(0, from.n),
          ),
          from,
        };
        break;
      }
      return resumed;
    } finally {
      if (resumed === undefined) await file.close();
    }
  }

  /** The file begins with a byte order mark of UTF-16, or with ASCII characters in that encoding. */
  get isUtf16(): boolean {
    return /^(?:\xff\xfe|\xfe\xff|\0?(?:[ -~]\0){4})/.test(this.#head.toString('latin1', 0, 9));
  }

  /** How far it has been read: the end of the last complete line. */
  get position(): FilePosition {
    return this.positionAt(this.#lineEnd);
  }

  /** Bytes read so far, including the unfinished last line. */
  get readTo(): number {
    return this.#splitter.offset;
  }

  /** The last line has no line end yet. */
  get hasUnfinishedLine(): boolean {
    return this.#splitter.pendingBytes > 0;
  }

  /** The position after the line that ends at `offset`. */
  positionAt(offset: number): FilePosition {
    return { i: this.inode, o: offset, n: this.#fingerprint.n, h: this.#fingerprint.h };
  }

  /** That position with all that identifies the file. It costs a read. */
  async fullPositionAt(offset: number): Promise<FilePosition> {
    return { ...this.positionAt(offset), b: this.#bornAt, t: digest(await bytesBefore(this.#file, offset)) };
  }

  /**
   * Checks whether the file was truncated or rewritten in place (`copytruncate`), and starts over if so. If
   * it only got shorter, reading continues at its end. After a restart, resolves with the line that had been
   * read in part.
   */
  async noticeTruncation(): Promise<{ readonly line: SplitLine | undefined } | undefined> {
    const { size } = await this.#file.stat();
    const same = await this.#hasSameHead();
    if (same && size >= this.#splitter.offset) return undefined;
    const moved = offsetAfterCollapse(this.#lineEnd, size);
    const offset = same && this.#fingerprint.n > 0 ? (moved < this.#lineEnd ? moved : size) : 0;
    const line = this.#splitter.flush();
    this.#splitter = new LineSplitter({ offset });
    this.#lineEnd = offset;
    if (offset > 0) return undefined;
    await this.#readHead();
    return { line };
  }

  async #hasSameHead(): Promise<boolean> {
    const isSame = this.#head.equals(await bytesBefore(this.#file, this.#head.length));
    if (isSame) this.#checkedAt = performance.now();
    return isSame;
  }

  /** Reads the next part into `buffer`. `bytes` is 0 if there is nothing new. */
  async read(buffer: Buffer): Promise<{ lines: SplitLine[]; bytes: number }> {
    if (performance.now() - this.#checkedAt > pauseMs && !(await this.#hasSameHead()))
      return { lines: [], bytes: 0 };
    const { bytesRead } = await this.#file.read(buffer, 0, buffer.length, this.#splitter.offset);
    if (bytesRead === 0) return { lines: [], bytes: 0 };
    const bytes = beforeHole(buffer.subarray(0, bytesRead), this.readTo);
    // Trimming leaves a hole. So does `copytruncate`, if the program doesn't append and goes on at its old offset.
    if (!this.hasUnfinishedLine && startsWithHole(bytes)) {
      this.#splitter = new LineSplitter({ offset: await endOfHole(this.#file, this.readTo) });
      return this.read(buffer);
    }
    const lines = this.#splitter.push(bytes);
    this.#lineEnd = lines.at(-1)?.end ?? this.#lineEnd;
    if (this.#fingerprint.n < fingerprintBytes) await this.#readHead();
    return { lines, bytes: bytesRead };
  }

  async #readHead(): Promise<void> {
    this.#head = await bytesBefore(this.#file, Math.min(this.#lineEnd, fingerprintBytes));
    this.#fingerprint = { n: this.#head.length, h: digest(this.#head) };
  }

  /** The unfinished last line, for a file that no longer grows. */
  flush(): SplitLine | undefined {
    const line = this.#splitter.flush();
    this.#lineEnd = line?.end ?? this.#lineEnd;
    return line;
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}
