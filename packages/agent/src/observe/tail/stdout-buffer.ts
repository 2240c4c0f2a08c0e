import type { Logger } from 'pino';
import { maxLineBytes } from '../../host/line-splitter.js';
import type { LineSink } from './line-sink.js';

/** What a buffer for a process's output needs. */
export interface StdoutBufferOptions {
  readonly sink: LineSink;
  readonly logger: Logger;
  readonly service: string;
  /** Most waiting lines; the oldest are dropped first. Default 2000. */
  readonly maxLines?: number;
  readonly now?: () => number;
  /** Called for each dropped line. */
  readonly onDrop?: () => void;
  /** Sends what the sink holds back, because output can't be read again. Default: nothing. */
  readonly flush?: () => Promise<void>;
}

/**
 * Buffers the output of a child process, which can't wait in a file. While the spool is full, the oldest
 * lines are dropped, and a line in their place reports how many.
 */
export class StdoutBuffer {
  readonly #options: Required<StdoutBufferOptions>;
  readonly #abort = new AbortController();
  #waiting: { text: string; at: number }[] = [];
  #dropped = 0;
  #flushing: Promise<void> | undefined;

  constructor(options: StdoutBufferOptions) {
    this.#options = {
      maxLines: 2000,
      now: Date.now,
      onDrop: () => undefined,
      flush: () => Promise.resolve(),
      ...options,
    };
  }

  /** Takes a line without waiting. */
  push(line: string): void {
    if (this.#abort.signal.aborted) return;
    const text = line.length > maxLineBytes ? line.slice(0, maxLineBytes) : line;
    this.#waiting.push({ text, at: this.#options.now() });
    if (this.#waiting.length > this.#options.maxLines) {
      this.#waiting.shift();
      this.#dropped += 1;
      this.#options.onDrop();
    }
    this.#flushing ??= this.#flush();
  }

  /** Sends the waiting lines that the spool accepts immediately, and stops. */
  async stop(): Promise<void> {
    const timer = setTimeout(() => this.#abort.abort(), 200);
    await this.#flushing;
    await this.#options.flush();
    clearTimeout(timer);
    this.#abort.abort();
  }

  async #flush(): Promise<void> {
    // Wait for one turn of the event loop, so that lines that arrive together are written together.
    await new Promise((resolve) => setImmediate(resolve));
    try {
      while (this.#waiting.length > 0) {
        const lines = this.#waiting.splice(0, 500);
        const gap = this.#takeGap(lines[0]?.at);
        await this.#options.sink.append(gap === undefined ? lines : [gap, ...lines], this.#abort.signal);
      }
    } catch (error) {
      if (!this.#abort.signal.aborted)
        this.#options.logger.warn({ err: error }, 'storing process output failed');
    } finally {
      this.#flushing = undefined;
    }
  }

  #takeGap(at: number | undefined): { text: string; at: number; fields: Record<string, string> } | undefined {
    if (this.#dropped === 0) return undefined;
    const lost = this.#dropped;
    this.#dropped = 0;
    this.#options.logger.warn(
      { service: this.#options.service, lost },
      'lines of process output were dropped',
    );
    return {
      text: `[shoal] ${lost} lines were dropped here because the spool was full`,
      at: at ?? this.#options.now(),
      fields: { level: 'warning', shoal_lost_lines: String(lost) },
    };
  }
}
