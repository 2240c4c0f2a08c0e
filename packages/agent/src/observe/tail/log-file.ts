import type { SplitLine } from '../../host/line-splitter.js';
import type { FilePosition } from './fingerprint.js';
import type { LineSink } from './line-sink.js';
import type { TailedFile } from './tailed-file.js';

/** The lines of one read become one block. */
const pieceBytes = 256 * 1024;
/** An end of the file that was seen this recently still counts, milliseconds. A busy file always has a few more lines. */
const freshMs = 100;
/** After this time without new data, a last line without a line end is passed on, milliseconds. */
export const restMs = 5000;
/** Programs that write whole blocks leave a line unfinished until the next block, which may take longer. */
const blockBytes = 4096;
const blockRestMs = 60_000;
const utf16Notice =
  "[shoal] This log file is in UTF-16 and isn't collected. Configure the program to write UTF-8.";

/** All files share it, unless two are read at the same moment. */
let spareBuffer: Buffer | undefined;

/** An open log file whose lines go to a sink, each with the position after it. */
export class LogFile {
  readonly file: TailedFile;
  readonly key: string;
  readonly #sink: LineSink;
  #grownAt: number;
  /** Bytes since the file was last idle. */
  #grownBy = 0;
  /** When the file last had nothing more to read. */
  #exhaustedAt = 0;
  #sent: FilePosition | undefined;

  /** `key`: of its position. */
  constructor(file: TailedFile, key: string, sink: LineSink, now: number) {
    this.file = file;
    this.key = key;
    this.#sink = sink;
    this.#grownAt = now;
  }

  /** When new data last arrived. */
  get grownAt(): number {
    return this.#grownAt;
  }

  /** The position after the last line that was passed on; undefined if there was none. */
  get sent(): FilePosition | undefined {
    return this.#sent;
  }

  /** Passes on all new lines, or stops early once `isInterrupted`; resolves with whether there were any. */
  async read(signal: AbortSignal, now: () => number, isInterrupted?: () => boolean): Promise<boolean> {
    let isNew = false;
    for (;;) {
      signal.throwIfAborted();
      const askedAt = now();
      const buffer = spareBuffer ?? Buffer.allocUnsafe(pieceBytes);
      spareBuffer = undefined;
      const { lines, bytes } = await this.file.read(buffer);
      spareBuffer = buffer;
      if (bytes > 0) {
        if (!isNew && now() - this.#grownAt > 1000) this.#grownBy = 0;
        isNew = true;
        this.#grownAt = now();
        this.#grownBy += bytes;
        await this.#deliver(lines, signal);
      }
      if (isInterrupted?.()) break;
      if (bytes === pieceBytes) continue;
      this.#exhaustedAt = askedAt;
      if (bytes === 0 || now() - askedAt < freshMs) break;
    }
    const waitMs = this.#grownBy % blockBytes === 0 ? blockRestMs : restMs;
    if (!isNew && now() - this.#grownAt >= waitMs) await this.finish(signal);
    return isNew;
  }

  /** Passes on the last line even without a line end. */
  async finish(signal: AbortSignal): Promise<void> {
    const rest = this.file.flush();
    if (rest !== undefined) await this.#deliver([rest], signal);
  }

  async #deliver(lines: readonly SplitLine[], signal: AbortSignal): Promise<void> {
    const last = lines.at(-1);
    if (last === undefined) return;
    const { key, file } = this;
    const after = this.#exhaustedAt;
    const position = await file.fullPositionAt(last.end);
    if (!file.isUtf16) {
      const placed = lines.map(({ end, text, isCut = false }) => ({
        isCut,
        text: text.charCodeAt(0) === 0xfeff ? text.slice(1) : text,
        after,
        key,
        position: end === last.end ? position : file.positionAt(end),
      }));
      await this.#sink.append(placed, signal);
    } else if (this.#sent === undefined) {
      await this.#sink.append([{ text: utf16Notice, fields: { level: 'warning' }, key, position }], signal);
    }
    this.#sent = position;
  }
}
