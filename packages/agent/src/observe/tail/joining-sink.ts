import { SerialQueue } from '@shoal/common';
import { maxLineBytes } from '../../host/line-splitter.js';
import type { Position } from '../spool/entry.js';
import type { LineSink, SourceLine } from './line-sink.js';
import { continued, type EntryKind, kindOfFirst } from './trace-lines.js';

/** How long the last entry waits for more lines, milliseconds. */
export interface JoinWaits {
  /** An ordinary line: long enough to read what was written with it. */
  readonly lineMs: number;
  /** A failure or a trace: longer than the pause between two reads of a busy source. */
  readonly traceMs: number;
  /** In all, if lines keep coming. */
  readonly mostMs: number;
}

const defaultWaits: JoinWaits = { lineMs: 50, traceMs: 600, mostMs: 3000 };

/** An entry that may get more lines. */
interface OpenEntry {
  /** Has the time and fields of its first line, and the position of its last one. */
  line: SourceLine;
  kind: EntryKind;
  /** Only counted once there is a second line. */
  bytes?: number;
  waitsSince?: number;
}

/**
 * Joins the lines of a stack trace into one entry. A position is only stored with a finished entry, so after a
 * restart, an unfinished one is read again from its first line.
 */
export class JoiningSink implements LineSink {
  readonly since: number;
  readonly #sink: LineSink;
  readonly #waits: JoinWaits;
  #open: OpenEntry | undefined;
  /** Of the last `append`. Once it aborts, the open entry is no longer sent. */
  #signal: AbortSignal = AbortSignal.abort();
  #timer: NodeJS.Timeout | undefined;
  readonly #flushing = new SerialQueue();

  constructor(sink: LineSink, waits: JoinWaits = defaultWaits) {
    this.since = sink.since;
    this.#sink = sink;
    this.#waits = waits;
  }

  async append(lines: readonly SourceLine[], signal: AbortSignal): Promise<void> {
    await this.settle();
    this.#signal = signal;
    const finished = lines.flatMap((line) => this.#add(line) ?? []);
    if (finished.length > 0) await this.#sink.append(finished, signal);
    this.#flushLater();
  }

  async mark(moved: Readonly<Record<string, Position | null>>): Promise<void> {
    await this.flush();
    // The position may be after an entry that wasn't sent.
    if (this.#open !== undefined) this.#signal.throwIfAborted();
    await this.#sink.mark(moved);
  }

  /** Includes the open entry, so that a reader that starts again doesn't repeat it. */
  positions(prefix: string): ReadonlyMap<string, Position> {
    const stored = this.#sink.positions(prefix);
    const { key, position } = this.#open?.line ?? {};
    return key?.startsWith(prefix) && position !== undefined ? new Map(stored).set(key, position) : stored;
  }

  /** Sends the open entry now. */
  flush(): Promise<void> {
    clearTimeout(this.#timer);
    const flushed = this.#flushing.run(async () => {
      if (this.#open === undefined) return;
      await this.#sink.append([this.#open.line], this.#signal);
      this.#open = undefined;
    });
    // The tail or the spool was stopped. The entry stays open.
    return flushed.catch(() => undefined);
  }

  /** Resolves when nothing is being sent, and nothing will be until the next call. */
  settle(): Promise<void> {
    clearTimeout(this.#timer);
    return this.#flushing.idle();
  }

  /** Returns the entry before the line, if the line starts a new one. */
  #add(line: SourceLine): SourceLine | undefined {
    const open = this.#open;
    const kind =
      open !== undefined && this.#isSameWriter(open.line, line) ? continued(open.kind, line.text) : undefined;
    if (open !== undefined && kind !== undefined) {
      const bytes = (open.bytes ?? Buffer.byteLength(open.line.text)) + 1 + Buffer.byteLength(line.text);
      if (bytes <= maxLineBytes && !open.line.isCut && !line.isCut) {
        const { position } = line;
        const joined = {
          ...open.line,
          text: `${open.line.text}\n${line.text}`,
          ...(position && { position }),
        };
        this.#open = { ...open, line: joined, kind, bytes };
        return undefined;
      }
    }
    this.#open = { line, kind: kind ?? kindOfFirst(line.text) };
    return open?.line;
  }

  #isSameWriter(first: SourceLine, next: SourceLine): boolean {
    const isSoon = (next.at ?? 0) - (first.at ?? 0) <= this.#waits.mostMs;
    return isSoon && first.key === next.key && first.fields?.['pid'] === next.fields?.['pid'];
  }

  #flushLater(): void {
    const open = this.#open;
    if (open === undefined) return;
    const { lineMs, traceMs, mostMs } = this.#waits;
    open.waitsSince ??= performance.now();
    const left = Math.max(0, open.waitsSince + mostMs - performance.now());
    this.#timer = setTimeout(
      () => void this.flush(),
      Math.min(open.kind === 'line' ? lineMs : traceMs, left),
    ).unref();
  }
}
