import type { LineSink, SourceLine } from '../tail/line-sink.js';
import { CountOnce } from './count-once.js';
import type { CountedPositions } from './counted-positions.js';

/** Reads a log source from `start` to `stop`. */
export interface Tail {
  start(): void;
  stop(): Promise<void>;
}

/** What a counting tail needs. */
export interface CountingTailOptions {
  /** Where the lines go. */
  readonly sink: LineSink;
  /** Whether the sink accepts lines now. */
  readonly hasRoom: () => boolean;
  /** Creates a tail of the source. */
  readonly open: (sink: LineSink) => Tail;
  /** Whether the position with this key belongs to the source. */
  readonly isOwn: (key: string) => boolean;
  readonly counted: CountedPositions;
  readonly count: (line: SourceLine) => void;
  /** Resolves when more lines can be counted. */
  readonly settled: () => Promise<void>;
}

/** Each line of an old log can need a time slot of its own, so a sample may be due after so many. */
const linesPerStep = 1000;

function* inSteps(lines: readonly SourceLine[]): Generator<readonly SourceLine[]> {
  for (let at = 0; at < lines.length; at += linesPerStep) yield lines.slice(at, at + linesPerStep);
}

/**
 * Sends the lines of a source to a sink, and counts each of them once. While the sink is full, a second tail
 * reads on and counts, because traffic must be known without the controller, too. It also counts lines that
 * were sent before a crash, but whose counts weren't saved.
 */
export class CountingTail implements Tail {
  readonly #options: CountingTailOptions;
  readonly #once: CountOnce;
  readonly #main: Tail;
  #second: Tail | undefined;
  #ending: Promise<void> = Promise.resolve();

  constructor(options: CountingTailOptions) {
    const { sink, open, isOwn, counted } = options;
    this.#options = options;
    this.#once = new CountOnce(counted, { isOwn, main: sink.positions('') });
    this.#main = open({
      ...sink,
      append: async (lines, signal) => {
        for (const step of inSteps(lines)) await this.#count(step, 'main');
        this.#startSecondWhenFull();
        // Other lines can take the last room before these get there.
        const timer = setInterval(() => this.#startSecondWhenFull(), 500).unref();
        await sink.append(lines, signal).finally(() => clearInterval(timer));
      },
      mark: async (moved) => {
        this.#once.moved(moved, 'main');
        this.#stopSecondWhenTogether();
        await sink.mark(moved);
      },
    });
  }

  start(): void {
    if (!this.#once.isTogether) this.#startSecond();
    this.#main.start();
  }

  async stop(): Promise<void> {
    await this.#main.stop();
    await this.#second?.stop();
    await this.#ending;
  }

  async #count(lines: readonly SourceLine[], tail: 'main' | 'second'): Promise<void> {
    for (const line of this.#once.uncounted(lines, tail)) this.#options.count(line);
    this.#stopSecondWhenTogether();
    await this.#options.settled();
  }

  #startSecondWhenFull(): void {
    if (this.#second === undefined && !this.#options.hasRoom()) this.#startSecond();
  }

  #startSecond(): void {
    const places = this.#once.startSecond();
    const second = this.#options.open({
      since: this.#options.sink.since,
      positions: (prefix) => new Map([...places].filter(([key]) => key.startsWith(prefix))),
      append: async (lines) => {
        for (const step of inSteps(lines)) if (this.#second === second) await this.#count(step, 'second');
      },
      mark: async (moved) => {
        if (this.#second !== second) return;
        this.#once.moved(moved, 'second');
        this.#stopSecondWhenTogether();
      },
    });
    this.#second = second;
    second.start();
  }

  #stopSecondWhenTogether(): void {
    if (this.#second === undefined || !this.#options.hasRoom() || !this.#once.isTogether) return;
    this.#ending = this.#second.stop();
    this.#second = undefined;
    this.#once.stopSecond();
  }
}
