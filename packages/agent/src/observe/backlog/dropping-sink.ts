import type { Position } from '../spool/entry.js';
import { movePositions } from '../spool/segment.js';
import { asFilePosition, type FilePosition } from '../tail/fingerprint.js';
import type { LineSink, SourceLine } from '../tail/line-sink.js';

/** Lines that were removed before they were sent, and when that last happened; milliseconds since the epoch. */
export interface Dropped {
  readonly lines: number;
  readonly at: number;
}

/** The lines that a sink was given last. */
interface Batch {
  readonly first: SourceLine;
  readonly count: number;
  readonly since: number;
  /** Ends its wait. */
  readonly abort: AbortController;
  isWaiting: boolean;
}

/** A source is taken to be up to date if its sink was given nothing for this long, milliseconds. */
const idleMs = 3000;
/** Fewer lines in one read mean that no more were there. */
const fullBatch = 50;

/**
 * Passes lines on, except those that must make room. It counts them, and saves the count in one write with the
 * position after them, so that each line is either sent or counted, also after a crash.
 */
export class DroppingSink implements LineSink {
  readonly since: number;
  readonly #sink: LineSink;
  readonly #key: string;
  readonly #now: () => number;
  /** `noted`: how many of them a line in the log has reported. */
  #dropped: { lines: number; at: number; noted: number };
  #unsaved: Record<string, Position | null> = {};
  #mustGo: (position: FilePosition) => boolean = () => false;
  #batch: Batch | undefined;

  /** `key`: under which the count is saved among the positions. */
  constructor(sink: LineSink, key: string, now: () => number) {
    this.since = sink.since;
    this.#sink = sink;
    this.#key = key;
    this.#now = now;
    this.#dropped = { lines: 0, at: 0, noted: 0, ...sink.positions(key).get(key) };
  }

  get dropped(): Dropped {
    return this.#dropped;
  }

  /** Undefined if the source is up to date. Otherwise when its next line was written, or read if that is unknown. */
  get behindSince(): number | undefined {
    if (this.#batch === undefined) return undefined;
    const { first, count, since, isWaiting } = this.#batch;
    const isCatchingUp = count >= fullBatch && since - (first.at ?? first.after ?? since) > idleMs;
    return isWaiting || (isCatchingUp && this.#now() - since < idleMs) ? (first.at ?? since) : undefined;
  }

  /** From now on, drops each batch whose first line passes the test, also the one that is waiting. */
  dropWhere(mustGo: (position: FilePosition) => boolean): void {
    this.#mustGo = mustGo;
    if (this.#batch?.isWaiting && this.#isDropped(this.#batch.first)) this.#batch.abort.abort();
  }

  async append(lines: readonly SourceLine[], signal: AbortSignal): Promise<void> {
    const [first] = lines;
    if (first === undefined) return;
    signal.throwIfAborted();
    const batch = {
      first,
      count: lines.length,
      since: this.#now(),
      abort: new AbortController(),
      isWaiting: true,
    };
    this.#batch = batch;
    const stop = (): void => batch.abort.abort();
    signal.addEventListener('abort', stop);
    try {
      if (this.#isDropped(first)) this.#drop(lines);
      else await this.#send(lines, batch.abort.signal);
    } catch (error) {
      if (signal.aborted || !batch.abort.signal.aborted) throw error;
      this.#drop(lines);
    } finally {
      batch.isWaiting = false;
      signal.removeEventListener('abort', stop);
    }
  }

  async mark(moved: Readonly<Record<string, Position | null>>): Promise<void> {
    const saving = this.#unsaved;
    await this.#sink.mark({ ...saving, ...moved });
    if (this.#unsaved === saving) this.#unsaved = {};
  }

  positions(prefix: string): ReadonlyMap<string, Position> {
    const positions = new Map(this.#sink.positions(prefix));
    movePositions(positions, this.#unsaved);
    return new Map([...positions].filter(([key]) => key.startsWith(prefix)));
  }

  /** Saves what was dropped. On a full disk that fails, and dropping must continue all the more. */
  async save(): Promise<void> {
    if (this.#key in this.#unsaved) await this.mark({}).catch(() => undefined);
  }

  #isDropped({ position }: SourceLine): boolean {
    const inFile = position && asFilePosition(position);
    return inFile !== undefined && this.#mustGo(inFile);
  }

  #drop(lines: readonly SourceLine[]): void {
    this.#dropped = { ...this.#dropped, lines: this.#dropped.lines + lines.length, at: this.#now() };
    this.#unsaved = { ...this.#unsaved, [this.#key]: this.#dropped };
    for (const { key, position } of lines) if (key && position) this.#unsaved[key] = position;
  }

  async #send(lines: readonly SourceLine[], signal: AbortSignal): Promise<void> {
    const lost = this.#dropped.lines - this.#dropped.noted;
    if (lost > 0) {
      await this.save();
      const position = { ...this.#dropped, noted: this.#dropped.lines };
      const text = `[shoal] ${lost} lines were dropped here because the log file reached its size limit`;
      const fields = { level: 'warning', shoal_lost_lines: String(lost) };
      await this.#sink.append([{ text, fields, key: this.#key, position }], signal);
      this.#dropped = position;
      if (this.#key in this.#unsaved) await this.mark({ [this.#key]: position }).catch(() => undefined);
      // Saved later, they would move the positions back.
      this.#unsaved = {};
    }
    await this.#sink.append(lines, signal);
  }
}
